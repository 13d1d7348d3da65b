# Redis 8.12 and newer start without TLS only with this option, which older servers refuse.
bus=--cluster-bus-port-protected-mode
SERVER "$bus" probe --port none 2>&1 | grep -q "must be 'yes' or 'no'" || bus=
