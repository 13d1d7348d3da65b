# Six nodes on port 6379 with fixed addresses. Nothing is published: only Linux reaches them.
services:
  redis-1:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server --cluster-enabled yes --protected-mode no --appendonly yes
    restart: always
    networks: { default: { ipv4_address: 172.30.78.11 } }

  redis-2:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server --cluster-enabled yes --protected-mode no --appendonly yes
    restart: always
    networks: { default: { ipv4_address: 172.30.78.12 } }

  redis-3:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server --cluster-enabled yes --protected-mode no --appendonly yes
    restart: always
    networks: { default: { ipv4_address: 172.30.78.13 } }

  redis-4:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server --cluster-enabled yes --protected-mode no --appendonly yes
    restart: always
    networks: { default: { ipv4_address: 172.30.78.14 } }

  redis-5:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server --cluster-enabled yes --protected-mode no --appendonly yes
    restart: always
    networks: { default: { ipv4_address: 172.30.78.15 } }

  redis-6:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: redis-server --cluster-enabled yes --protected-mode no --appendonly yes
    restart: always
    networks: { default: { ipv4_address: 172.30.78.16 } }

  create:
    image: ${REDIS_IMAGE:-redis:7.0.15}
    command: >
      redis-cli --cluster create
      172.30.78.11:6379 172.30.78.12:6379 172.30.78.13:6379
      172.30.78.14:6379 172.30.78.15:6379 172.30.78.16:6379
      --cluster-replicas 1 --cluster-yes
    depends_on: [redis-1, redis-2, redis-3, redis-4, redis-5, redis-6]
    # A node may not listen yet at the first attempt.
    restart: on-failure:5

networks:
  default:
    ipam:
      config: [{ subnet: 172.30.78.0/24 }]
