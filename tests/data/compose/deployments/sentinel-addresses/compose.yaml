# The Sentinels resolve host names, but save the addresses that Docker has chosen.
services:
  master:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server --replica-announce-ip master
    volumes: ["master:/data"]

  replica:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server --replicaof master 6379 --replica-announce-ip replica
    volumes: ["replica:/data"]
    depends_on: [master]

  sentinel-1:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server /conf/sentinel.conf --sentinel
    volumes: ["./sentinel-1:/conf"]
    depends_on: [replica]

  sentinel-2:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server /conf/sentinel.conf --sentinel
    volumes: ["./sentinel-2:/conf"]
    depends_on: [replica]

  sentinel-3:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server /conf/sentinel.conf --sentinel
    volumes: ["./sentinel-3:/conf"]
    depends_on: [replica]

# The test changes the range and not the subnet, so that the old addresses stay in this network.
networks:
  default:
    ipam:
      config:
        - subnet: 172.30.86.0/24
          ip_range: 172.30.86.${FIRST_HOST:-0}/25

volumes:
  master:
  replica:
