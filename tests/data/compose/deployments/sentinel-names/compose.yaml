# The Sentinels monitor a host name, without resolve-hostnames. Only containers are clients.
services:
  master:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    volumes: ["master:/data"]
    networks:
      default: { ipv4_address: 172.30.85.11 }

  replica:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server --replicaof master 6379
    volumes: ["replica:/data"]
    depends_on: [master]
    networks:
      default: { ipv4_address: 172.30.85.12 }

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

networks:
  default:
    ipam:
      config: [{ subnet: 172.30.85.0/24 }]

volumes:
  master:
  replica:
