# The replica lacks the password of its master, and nothing is on a named volume.
services:
  master:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server --requirepass sesame --appendonly yes
    ports: ["127.0.0.1:7001:6379"]

  replica:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: --requirepass sesame --replicaof master 6379
    ports: ["127.0.0.1:7002:6379"]
    depends_on: [master]
