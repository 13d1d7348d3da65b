//! The names that client libraries, and Spring Boot, have for their settings.

use hashslot_message::{Message, message};

use super::Library::{self, *};
use ClientOption::*;

/// A setting that most libraries have, each under a name of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientOption {
    ClusterClient,
    /// Reloads the slot map.
    Refresh,
    /// Translates the addresses that servers announce.
    AddressMap,
    SentinelClient,
    SentinelPassword,
    Password,
    Tls,
    Timeout,
    PoolSize,
    QueueSize,
    Retries,
}

/// The library of an application, and the way in which it is configured.
#[derive(Clone, Copy)]
pub struct Client {
    pub library: Library,
    pub is_spring: bool,
}

/// An option, its name, and the errors that it governs, in lower case. A library has several
/// timeouts and limits, so each is named only for its own errors.
type Setting = (ClientOption, &'static str, &'static [&'static str]);

/// The errors of a setting that is the only one of its kind.
const ANY: &[&str] = &[""];

impl Client {
    /// Names the setting for `option`, if the library has one that governs an error in `lines`.
    pub fn hint<'a>(
        self,
        option: ClientOption,
        lines: impl Iterator<Item = &'a str>,
    ) -> Option<Message> {
        let text: String = lines.map(str::to_ascii_lowercase).collect();
        let &(_, setting, _) = settings(self.library).iter().find(|(own, _, errors)| {
            *own == option && errors.iter().any(|error| text.contains(error))
        })?;
        let library = self.library.title();
        let own = message!("In {library}, see {setting}.", library, setting);
        Some(match boot_property(self.library, option).filter(|_| self.is_spring) {
            Some(name) => own.then(message!(
                "With Spring Boot 3 or later, set {property} instead.",
                property = format!("spring.data.redis.{name}")
            )),
            None => own,
        })
    }
}

fn boot_property(library: Library, option: ClientOption) -> Option<&'static str> {
    Some(match (library, option) {
        (Jedis, PoolSize) => "jedis.pool.max-active",
        (Lettuce, PoolSize) => "lettuce.pool.max-active",
        (Lettuce, Refresh) => "lettuce.cluster.refresh.period",
        (Jedis | Lettuce, ClusterClient) => "cluster.nodes",
        (Jedis | Lettuce, Retries) => "cluster.max-redirects",
        (Jedis | Lettuce, SentinelClient) => "sentinel.*",
        (Jedis | Lettuce, SentinelPassword) => "sentinel.password",
        (Jedis | Lettuce, Password) => "password",
        (Jedis | Lettuce, Tls) => "ssl.*",
        (Jedis | Lettuce, Timeout) => "timeout",
        _ => return None,
    })
}

fn settings(library: Library) -> &'static [Setting] {
    match library {
        Jedis => JEDIS,
        Lettuce => LETTUCE,
        Redisson => REDISSON,
        StackExchange => STACK_EXCHANGE,
        RedisPy => REDIS_PY,
        GoRedis => GO_REDIS,
        Ioredis => IOREDIS,
        NodeRedis => NODE_REDIS,
    }
}

const JEDIS: &[Setting] = &[
    (ClusterClient, "RedisClusterClient (JedisCluster)", ANY),
    (Refresh, "topologyRefreshPeriod", ANY),
    (AddressMap, "hostAndPortMapper", ANY),
    (SentinelClient, "RedisSentinelClient (JedisSentinelPool)", ANY),
    (SentinelPassword, "sentinelClientConfig", ANY),
    (Password, "clientConfig.password", ANY),
    (Tls, "sslOptions", ANY),
    (Timeout, "socketTimeoutMillis", &["read timed out"]),
    (PoolSize, "poolConfig", &["exhausted", "waiting for idle object"]),
    (Retries, "maxAttempts", &["no more cluster attempts"]),
    (Retries, "maxTotalRetriesDuration", &["retry deadline exceeded"]),
];

const LETTUCE: &[Setting] = &[
    (ClusterClient, "RedisClusterClient", ANY),
    (Refresh, "ClusterTopologyRefreshOptions: enablePeriodicRefresh", ANY),
    (AddressMap, "MappingSocketAddressResolver", ANY),
    (SentinelClient, "RedisURI.Builder.withSentinel", ANY),
    (SentinelPassword, "withSentinel(host, port, password)", ANY),
    (Password, "RedisURI.Builder.withPassword", ANY),
    (Tls, "RedisURI.Builder.withSsl", ANY),
    (Timeout, "RedisURI.Builder.withTimeout", &["command timed out", "initialization timed out"]),
    (PoolSize, "GenericObjectPoolConfig.setMaxTotal", &["waiting for idle object"]),
    (PoolSize, "maxTotal", &["pool exhausted"]),
];

const REDISSON: &[Setting] = &[
    (ClusterClient, "useClusterServers", ANY),
    (Refresh, "scanInterval", ANY),
    (AddressMap, "setNatMapper", ANY),
    (SentinelClient, "useSentinelServers", ANY),
    (SentinelPassword, "setSentinelPassword", ANY),
    (Password, "Config.setPassword", ANY),
    (Tls, "rediss://, setSslTruststore", ANY),
    (Timeout, "timeout", &["server response timeout"]),
    (PoolSize, "masterConnectionPoolSize, slaveConnectionPoolSize", &["connection pool size"]),
];

const STACK_EXCHANGE: &[Setting] = &[
    (Refresh, "configCheckSeconds", ANY),
    (SentinelClient, "serviceName", ANY),
    (SentinelPassword, "sentinelPassword", ANY),
    (Password, "password", ANY),
    (Tls, "ssl, sslHost", ANY),
    (Timeout, "syncTimeout", &["timeout performing"]),
    (Timeout, "asyncTimeout", &["timeout awaiting response"]),
];

const REDIS_PY: &[Setting] = &[
    (ClusterClient, "RedisCluster", ANY),
    (Refresh, "reinitialize_steps, dynamic_startup_nodes", ANY),
    (AddressMap, "address_remap (Sentinel: force_master_ip)", ANY),
    (SentinelClient, "Sentinel.master_for", ANY),
    (SentinelPassword, "sentinel_kwargs", ANY),
    (Password, "password", ANY),
    (Tls, "ssl, ssl_ca_certs", ANY),
    (Timeout, "socket_timeout", &["timeout reading", "timeout writing", "no master found"]),
    (
        PoolSize,
        "max_connections",
        &["maxconnections", "no connection available", "too many connection"],
    ),
];

const GO_REDIS: &[Setting] = &[
    (ClusterClient, "NewClusterClient", ANY),
    (Refresh, "ClusterStateReloadInterval", ANY),
    (AddressMap, "Dialer", ANY),
    (SentinelClient, "NewFailoverClient", ANY),
    (SentinelPassword, "SentinelPassword", ANY),
    (Password, "Password", ANY),
    (Tls, "TLSConfig", ANY),
    (Timeout, "ReadTimeout", &["read tcp"]),
    (Timeout, "WriteTimeout", &["write tcp"]),
    (PoolSize, "PoolSize", &["pool timeout"]),
    (PoolSize, "MaxActiveConns", &["pool exhausted"]),
];

const IOREDIS: &[Setting] = &[
    (ClusterClient, "Redis.Cluster", ANY),
    (Refresh, "slotsRefreshInterval", ANY),
    (AddressMap, "natMap", ANY),
    (SentinelClient, "sentinels, name", ANY),
    (SentinelPassword, "sentinelPassword", ANY),
    (Password, "password (Cluster: redisOptions.password)", ANY),
    (
        Tls,
        "tls (Cluster: redisOptions.tls; Sentinel: tls, enableTLSForSentinelMode, sentinelTLS)",
        ANY,
    ),
    (Timeout, "socketTimeout", &["socket timeout"]),
    (Timeout, "commandTimeout", &["command timed out"]),
];

const NODE_REDIS: &[Setting] = &[
    (ClusterClient, "createCluster", ANY),
    (Refresh, "topologyRefreshOnReconnectionAttemptStrategy", ANY),
    (AddressMap, "nodeAddressMap", ANY),
    (SentinelClient, "createSentinel", ANY),
    (SentinelPassword, "sentinelClientOptions.password", ANY),
    (Password, "password (createCluster: defaults.password)", ANY),
    (Tls, "socket.tls (createCluster: defaults.socket.tls)", ANY),
    (Timeout, "socket.socketTimeout", &["socket timeout timeout"]),
    (PoolSize, "createClientPool: maximum", &["waiting for a client"]),
    (QueueSize, "commandsQueueMaxLength", &["the queue is full"]),
];
