# Each node looks for the others in its own container.
services:
  redis-1:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: >
      redis-server --port 7001 --cluster-enabled yes
      --cluster-announce-ip 127.0.0.1
    ports: ["127.0.0.1:7001:7001"]
    volumes: ["data-1:/data"]
    networks:
      default: { ipv4_address: 172.30.84.11 }

  redis-2:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: >
      redis-server --port 7002 --cluster-enabled yes
      --cluster-announce-ip 127.0.0.1
    ports: ["127.0.0.1:7002:7002"]
    volumes: ["data-2:/data"]
    networks:
      default: { ipv4_address: 172.30.84.12 }

  redis-3:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: >
      redis-server --port 7003 --cluster-enabled yes
      --cluster-announce-ip 127.0.0.1
    ports: ["127.0.0.1:7003:7003"]
    volumes: ["data-3:/data"]
    networks:
      default: { ipv4_address: 172.30.84.13 }

  create:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: >
      sh -c "sleep 1 &&
      echo yes | redis-cli --cluster create redis-1:7001 redis-2:7002 redis-3:7003"
    depends_on: [redis-1, redis-2, redis-3]
    restart: on-failure:5

networks:
  default:
    ipam:
      config: [{ subnet: 172.30.84.0/24 }]

volumes:
  data-1:
  data-2:
  data-3:
