  node-PORT:
    <<: *node
COMMAND
    volumes: ["data-PORT:/data"]
    networks: { NETWORK: { ipv4_address: ADDRESS } }
