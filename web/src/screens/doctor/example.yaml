services:
  redis-1:
    image: redis:7.2
    command: redis-server --port 7001 --cluster-enabled yes --cluster-announce-ip 127.0.0.1
    ports: ["7001:7001"]
    volumes: ["./data/1:/data"]
  redis-2:
    image: redis:7.2
    command: redis-server --port 7002 --cluster-enabled yes --cluster-announce-ip 127.0.0.1
    ports: ["7002:7002"]
    volumes: ["./data/2:/data"]
  redis-3:
    image: redis:7.2
    command: redis-server --port 7003 --cluster-enabled yes --cluster-announce-ip 127.0.0.1
    ports: ["7003:7003"]
    volumes: ["./data/3:/data"]
  create:
    image: redis:7.2
    command: redis-cli --cluster create redis-1:7001 redis-2:7002 redis-3:7003 --cluster-yes
    depends_on: [redis-1, redis-2, redis-3]
