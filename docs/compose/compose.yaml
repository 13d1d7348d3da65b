# Three masters and three replicas, at 127.0.0.1:7000 to 7005.
#
#   docker compose up -d      starts the nodes, and forms the cluster
#   docker compose down -v    removes them, with their data
name: cluster

services:
  redis-7000:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server /etc/redis.conf --port 7000
    ports: ["127.0.0.1:7000:7000"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7000:/data"]

  redis-7001:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server /etc/redis.conf --port 7001
    ports: ["127.0.0.1:7001:7001"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7001:/data"]

  redis-7002:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server /etc/redis.conf --port 7002
    ports: ["127.0.0.1:7002:7002"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7002:/data"]

  redis-7003:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server /etc/redis.conf --port 7003
    ports: ["127.0.0.1:7003:7003"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7003:/data"]

  redis-7004:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server /etc/redis.conf --port 7004
    ports: ["127.0.0.1:7004:7004"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7004:/data"]

  redis-7005:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server /etc/redis.conf --port 7005
    ports: ["127.0.0.1:7005:7005"]
    volumes: ["./redis.conf:/etc/redis.conf:ro", "data-7005:/data"]

  create:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    # In this order, 7003 becomes the replica of 7000, as in the lessons.
    command: >
      redis-cli --cluster create
      redis-7000:7000 redis-7001:7001 redis-7002:7002
      redis-7005:7005 redis-7003:7003 redis-7004:7004
      --cluster-replicas 1 --cluster-yes
    depends_on: [redis-7000, redis-7001, redis-7002, redis-7003, redis-7004, redis-7005]
    # A node may not listen yet at the first attempt.
    restart: on-failure:5

volumes:
  data-7000:
  data-7001:
  data-7002:
  data-7003:
  data-7004:
  data-7005:
