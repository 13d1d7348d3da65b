    command:
      - sh
      - -c
      - |
PROBE
        # The entry point of the official images drops the privileges of root.
        exec $(command -v docker-entrypoint.sh) SERVER LISTEN --dir /data \
            SETTINGS UNPROTECTED \
            --cluster-announce-hostname NAME --cluster-preferred-endpoint-type hostname
