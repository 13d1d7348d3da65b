# Three masters, all on port 6379, that announce their names. Published at 127.0.0.1:7001 to 7003.
# Docker would forward the name of a stopped node to the host's resolver, and Redis blocks until
# that answers. With `ndots`, Docker answers by itself, and with `dns`, no lookup leaves the container.
services:
  redis-1:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    dns: 127.0.0.1
    dns_opt: ["ndots:1"]
    dns_search: .
    command: redis-server --cluster-enabled yes --protected-mode no --cluster-announce-ip redis-1
    ports: ["127.0.0.1:7001:6379"]

  redis-2:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    dns: 127.0.0.1
    dns_opt: ["ndots:1"]
    dns_search: .
    command: redis-server --cluster-enabled yes --protected-mode no --cluster-announce-ip redis-2
    ports: ["127.0.0.1:7002:6379"]

  redis-3:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    dns: 127.0.0.1
    dns_opt: ["ndots:1"]
    dns_search: .
    command: redis-server --cluster-enabled yes --protected-mode no --cluster-announce-ip redis-3
    ports: ["127.0.0.1:7003:6379"]

  create:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    dns: 127.0.0.1
    dns_opt: ["ndots:1"]
    dns_search: .
    command: >
      redis-cli --cluster create
      redis-1:6379 redis-2:6379 redis-3:6379
      --cluster-replicas 0 --cluster-yes
    depends_on: [redis-1, redis-2, redis-3]
    # A node may not listen yet at the first attempt.
    restart: on-failure:5
