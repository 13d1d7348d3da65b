//! The two containers of a node: one holds the address, the other runs redis-server.
//!
//! The holder also runs redis-server, the only program that the image is known to have. It listens
//! only on a Unix socket in its own file system.

use std::collections::HashMap;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::time::Duration;

use bollard::Docker;
use bollard::models::{
    ContainerCreateBody, EndpointIpamConfig, EndpointSettings, HostConfig, NetworkConnectRequest,
    NetworkDisconnectRequest, NetworkingConfig, PortBinding,
};
use bollard::query_parameters::{
    CreateContainerOptionsBuilder, InspectContainerOptions, RemoveContainerOptionsBuilder,
};
use bytes::Bytes;
use hashslot_core::base::Addr;
use hashslot_core::sim::directory::endpoint_of;
use hashslot_core::sim::step::Port;

use super::archive::{self, FOLDER};
use super::engine::{Docker as Engine, Reach, error_message, status};
use super::interrupt;
use super::network::Network;
use crate::real::LiveError;
use crate::real::target::owner;

const SERVER: &str = "redis-server";
/// The timeout for a server that only prints something and exits.
const OUTPUT_TIMEOUT: Duration = Duration::from_secs(10);
pub const SETTINGS: &str = "redis.conf";

/// The configuration file and command-line flags of a server.
pub struct StartConfig {
    /// A tar archive that contains redis.conf.
    pub files: Bytes,
    pub flags: Vec<&'static str>,
}

/// Creates the containers of one cluster's nodes.
#[derive(Clone)]
pub struct ContainerFactory {
    pub api: Docker,
    pub network: Network,
    pub run: String,
    image: String,
    reach: Reach,
    init: bool,
}

/// The container that holds an address.
#[derive(Clone, Debug)]
pub struct Holder {
    pub id: String,
    /// The client address within the cluster's network.
    pub addr: SocketAddrV4,
    /// The address at which this machine reaches `addr`. It is valid while the holder runs.
    pub door: SocketAddrV4,
}

impl ContainerFactory {
    pub fn new(engine: &Engine, network: Network, run: String) -> ContainerFactory {
        ContainerFactory {
            api: engine.api().clone(),
            network,
            run,
            image: engine.image().to_owned(),
            reach: engine.reach(),
            init: engine.has_init(),
        }
    }

    /// Runs redis-server with `args` in a temporary container, and returns its output; empty if it
    /// does not exit in time.
    pub async fn output(&self, name: &str, args: &[&str]) -> Result<String, LiveError> {
        let cmd = Some(args.iter().map(|&arg| arg.to_owned()).collect());
        let host = HostConfig { network_mode: Some("none".to_owned()), ..HostConfig::default() };
        let body = ContainerCreateBody { cmd, host_config: Some(host), ..self.body() };
        let asked = self.create(&format!("redis-{name}-{}", self.run), body).await?;
        self.start(&asked).await?;
        let output =
            tokio::time::timeout(OUTPUT_TIMEOUT, archive::log_to_the_end(&self.api, &asked)).await;
        let options = RemoveContainerOptionsBuilder::default().force(true).v(true).build();
        // If this fails, the container is removed with the run.
        let _ = self.api.remove_container(&asked, Some(options)).await;
        Ok(output.unwrap_or_default())
    }

    /// Starts a node at the real address `addr`, beside its `holder` or else a new one. Returns the
    /// holder and the ID of the server's container.
    pub async fn start_pair(
        self,
        port: Port,
        addr: Addr,
        holder: Option<Holder>,
        start: StartConfig,
    ) -> Result<(Holder, String), LiveError> {
        let holder = match holder {
            Some(holder) => holder,
            None => self.start_holder(&format!("redis-{port}-address"), port, addr).await?,
        };
        let started = async {
            let node = self.make_node(port, &holder.id, None, start).await?;
            self.start(&node).await?;
            Ok(node)
        };
        match started.await {
            Ok(node) => Ok((holder, node)),
            Err(err) => Err(self.diagnose(&holder.id, err).await),
        }
    }

    /// Creates and starts the holder of the real address `addr`, for the node `port`.
    pub async fn start_holder(
        &self,
        name: &str,
        port: Port,
        addr: Addr,
    ) -> Result<Holder, LiveError> {
        let addr = endpoint_of(addr);
        let id = self.create(name, self.holder(port, addr)).await?;
        self.start(&id).await?;
        match self.door(&id, addr).await {
            Ok(door) => Ok(Holder { id, addr, door }),
            Err(err) => Err(self.diagnose(&id, err).await),
        }
    }

    /// Creates a node's server container in the network of `holder`, and uploads the tar archive
    /// `kept` and then its configuration.
    pub async fn make_node(
        &self,
        port: Port,
        holder: &str,
        kept: Option<Bytes>,
        start: StartConfig,
    ) -> Result<String, LiveError> {
        let node = self.create(&format!("redis-{port}"), self.node(holder, &start.flags)).await?;
        for files in kept.into_iter().chain([start.files]) {
            archive::upload(&self.api, &node, files).await?;
        }
        Ok(node)
    }

    pub async fn start(&self, container: &str) -> Result<(), LiveError> {
        let started = self.api.start_container(container, None).await;
        started.map_err(|error| {
            let (why, image) = (error_message(&error), &self.image);
            LiveError::new(match why.contains("executable file") || why.contains("no such file") {
                true => no_server(image, &why),
                false => format!(
                    "a container of {image} does not start: {why}; for the reason, look at \
                     `docker events` and the engine's log"
                ),
            })
        })
    }

    /// Refines a startup error: if the holder has exited, taking its network with it, its last log
    /// line is the real cause.
    async fn diagnose(&self, holder: &str, err: LiveError) -> LiveError {
        let seen = self.api.inspect_container(holder, None::<InspectContainerOptions>).await;
        let Some(state) = seen.ok().and_then(|seen| seen.state) else { return err };
        if state.running == Some(true) {
            return err;
        }
        let log = archive::log(&self.api, holder).await;
        match log.trim_end().lines().last() {
            Some(last) => LiveError::new(no_server(&self.image, last)),
            // No log: the server never ran, or the container is being removed.
            None => err,
        }
    }

    /// Disconnects the holder from the network, which isolates the node in both directions.
    pub async fn disconnect(&self, holder: &str) -> Result<(), LiveError> {
        let request = NetworkDisconnectRequest { container: holder.to_owned(), force: Some(true) };
        let done = self.api.disconnect_network(&self.network.name, request).await;
        done.map_err(|error| {
            LiveError::new(format!("cannot disconnect it: {}", error_message(&error)))
        })
    }

    /// Reconnects a holder to the network, and returns it with its new published port.
    pub async fn reconnect(&self, holder: &Holder) -> Result<Holder, LiveError> {
        let request = NetworkConnectRequest {
            container: holder.id.clone(),
            endpoint_config: Some(endpoint(*holder.addr.ip())),
        };
        let done = self.api.connect_network(&self.network.name, request).await;
        done.map_err(|error| {
            LiveError::new(format!("cannot connect it: {}", error_message(&error)))
        })?;
        Ok(Holder { door: self.door(&holder.id, holder.addr).await?, ..holder.clone() })
    }

    /// Returns the address at which this machine reaches a holder's client address `addr`.
    async fn door(&self, holder: &str, addr: SocketAddrV4) -> Result<SocketAddrV4, LiveError> {
        let Reach::Published(at) = self.reach else { return Ok(addr) };
        let port = addr.port();
        let unknown =
            || LiveError::new(format!("the engine does not report where it publishes {port}"));
        let seen = self.api.inspect_container(holder, None::<InspectContainerOptions>).await;
        let seen = seen.map_err(|error| LiveError::new(error_message(&error)))?;
        let ports = seen.network_settings.and_then(|settings| settings.ports);
        let bindings = ports.and_then(|mut ports| ports.remove(&exposed(port))).flatten();
        let numbers = bindings.unwrap_or_default().into_iter();
        let number = numbers.filter_map(|one| one.host_port?.parse().ok()).next();
        Ok(SocketAddrV4::new(at, number.ok_or_else(unknown)?))
    }

    fn holder(&self, port: Port, addr: SocketAddrV4) -> ContainerCreateBody {
        let name = &self.network.name;
        let endpoints = HashMap::from([(name.clone(), endpoint(*addr.ip()))]);
        let host = HostConfig { network_mode: Some(name.clone()), ..self.host() };
        let idle = ["--port", "0", "--unixsocket", "holder.sock", "--save", ""];
        let body = ContainerCreateBody {
            hostname: Some(format!("redis-{port}")),
            cmd: Some(idle.map(str::to_owned).to_vec()),
            networking_config: Some(NetworkingConfig { endpoints_config: Some(endpoints) }),
            host_config: Some(host),
            ..self.body()
        };
        let Reach::Published(at) = self.reach else { return body };
        let binding = PortBinding { host_ip: Some(at.to_string()), host_port: None };
        let bindings = HashMap::from([(exposed(addr.port()), Some(vec![binding]))]);
        let host = body.host_config.unwrap_or_default();
        ContainerCreateBody {
            exposed_ports: Some(vec![exposed(addr.port())]),
            host_config: Some(HostConfig { port_bindings: Some(bindings), ..host }),
            ..body
        }
    }

    fn node(&self, holder: &str, flags: &[&str]) -> ContainerCreateBody {
        let mode = Some(format!("container:{holder}"));
        let flags = flags.iter().map(|&flag| flag.to_owned());
        ContainerCreateBody {
            cmd: Some([format!("{FOLDER}/{SETTINGS}")].into_iter().chain(flags).collect()),
            host_config: Some(HostConfig { network_mode: mode, ..self.host() }),
            ..self.body()
        }
    }

    fn host(&self) -> HostConfig {
        HostConfig { init: Some(self.init), ..HostConfig::default() }
    }

    /// The settings common to both containers. They override the image's entrypoint, user and
    /// working directory.
    fn body(&self) -> ContainerCreateBody {
        ContainerCreateBody {
            image: Some(self.image.clone()),
            entrypoint: Some(vec![SERVER.to_owned()]),
            working_dir: Some(FOLDER.to_owned()),
            user: Some("0:0".to_owned()),
            labels: Some(owner::labels(&self.run)),
            ..ContainerCreateBody::default()
        }
    }

    /// Creates a container and returns its ID. If the name is taken, appends the name of the run.
    async fn create(&self, name: &str, body: ContainerCreateBody) -> Result<String, LiveError> {
        let _guard = interrupt::creation_guard().await;
        let named = |name: &str| Some(CreateContainerOptionsBuilder::default().name(name).build());
        let mut made = self.api.create_container(named(name), body.clone()).await;
        if made.as_ref().is_err_and(|error| status(error) == Some(409)) {
            let longer = format!("{name}-{}", self.run);
            made = self.api.create_container(named(&longer), body).await;
        }
        made.map(|made| made.id).map_err(|error| {
            let why = error_message(&error);
            LiveError::new(format!("the engine cannot make the container {name}: {why}"))
        })
    }
}

fn no_server(image: &str, why: &str) -> String {
    format!("the image {image} has no working {SERVER} ({why}): name another one with --image")
}

fn endpoint(ip: Ipv4Addr) -> EndpointSettings {
    let config =
        EndpointIpamConfig { ipv4_address: Some(ip.to_string()), ..EndpointIpamConfig::default() };
    EndpointSettings { ipam_config: Some(config), ..EndpointSettings::default() }
}

fn exposed(port: u16) -> String {
    format!("{port}/tcp")
}
