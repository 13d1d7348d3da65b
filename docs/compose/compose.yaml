# Three masters and three replicas, at 127.0.0.1:7000 to 7005.
#
#   docker compose up -d      starts the nodes, and forms the cluster
#   docker compose down -v    removes them, with their data
#
# On macOS, AirPlay Receiver often has port 7000. Turn it off in System Settings, or publish
# redis-7000 on another port, as in "127.0.0.1:7100:7000".
name: cluster

x-node: &node
  image: ${REDIS_IMAGE:-redis:7.0.15}
  # Redis 8.12 and newer start without TLS only with this option, which older servers refuse.
  # So we ask the server. The image's own entry point then drops the privileges of root.
  entrypoint:
    - sh
    - -c
    - |
      bus=--cluster-bus-port-protected-mode
      redis-server "$$bus" probe --port none 2>&1 | grep -q "must be 'yes' or 'no'" || bus=
      exec $$(command -v docker-entrypoint.sh) "$$@" $${bus:+$$bus no}
    - sh

services:
  redis-7000:
    <<: *node
    command: redis-server /etc/redis.conf --port 7000
    ports: ["127.0.0.1:7000:7000"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7000:/data"]

  redis-7001:
    <<: *node
    command: redis-server /etc/redis.conf --port 7001
    ports: ["127.0.0.1:7001:7001"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7001:/data"]

  redis-7002:
    <<: *node
    command: redis-server /etc/redis.conf --port 7002
    ports: ["127.0.0.1:7002:7002"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7002:/data"]

  redis-7003:
    <<: *node
    command: redis-server /etc/redis.conf --port 7003
    ports: ["127.0.0.1:7003:7003"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7003:/data"]

  redis-7004:
    <<: *node
    command: redis-server /etc/redis.conf --port 7004
    ports: ["127.0.0.1:7004:7004"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7004:/data"]

  redis-7005:
    <<: *node
    command: redis-server /etc/redis.conf --port 7005
    ports: ["127.0.0.1:7005:7005"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7005:/data"]

  create:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command:
      - sh
      - -c
      - |
        ports="7000 7001 7002 7003 7004 7005"
        for port in $$ports; do
          until redis-cli -h redis-$$port -p $$port ping | grep -q PONG; do sleep 0.2; done
        done

        # A node without slots is new.
        # In this order, 7003 becomes the replica of 7000, as in the lessons.
        if redis-cli -h redis-7000 -p 7000 cluster info | grep -q cluster_slots_assigned:0; then
          exec redis-cli --cluster create \
            redis-7000:7000 redis-7001:7001 redis-7002:7002 \
            redis-7005:7005 redis-7003:7003 redis-7004:7004 \
            --cluster-replicas 1 --cluster-yes
        fi

        # The cluster exists. After a stop, Docker may have given its nodes other addresses.
        for port in $$ports; do
          ip=$$(redis-cli -h redis-$$port -p $$port client info | sed 's/.* laddr=\([^:]*\).*/\1/')
          for peer in $$ports; do
            [ $$peer = $$port ] || redis-cli -h redis-$$peer -p $$peer cluster meet $$ip $$port
          done
        done
    depends_on: [redis-7000, redis-7001, redis-7002, redis-7003, redis-7004, redis-7005]

volumes:
  data-7000:
  data-7001:
  data-7002:
  data-7003:
  data-7004:
  data-7005:
