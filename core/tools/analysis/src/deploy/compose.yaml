# SUMMARY
#
#   docker compose up -d       start it; it is ready after a few seconds
#   docker compose logs form   see whether it is
#   REACH
#   docker compose down        stop it; with -v, its data is deleted, too

x-node: &node
  image: IMAGE
  restart: unless-stopped
GIVEN

services:
NODES
  form:
    image: IMAGE
    networks: [NETWORK]
GIVEN
    command:
      - sh
      - -c
      - |
FORM

networks:
  NETWORK:
    # Other containers get addresses from ip_range, so they never take the address of a node.
    ipam: { config: [{ subnet: 172.30.77.0/24, ip_range: 172.30.77.224/27 }] }

volumes:
VOLUMES
