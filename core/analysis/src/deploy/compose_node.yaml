  node-PORT:
    <<: *node
    command: >-
      SERVER LISTEN --dir /data
      SETTINGS
      --cluster-announce-hostname NAME --cluster-preferred-endpoint-type hostname
    volumes: ["data-PORT:/data"]
    networks: { NETWORK: { ipv4_address: ADDRESS } }
