    command: >-
      SERVER LISTEN --dir /data
      SETTINGS
      --cluster-announce-hostname NAME --cluster-preferred-endpoint-type hostname
