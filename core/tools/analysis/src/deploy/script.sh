#!/bin/sh
# SUMMARY It runs on this machine.
#
#   sh cluster.sh start     start it; it is ready when this ends
#   REACH
#   sh cluster.sh stop      stop it; its data stays in ./hashslot-cluster, or where FOLDER says
set -eu
ports="PORTS"
folder="${FOLDER:-hashslot-cluster}"
HERE

start() {
PROBE
    for port in $ports; do
        mkdir -p "$folder/$port"
        if [ -e "$folder/$port/node.pid" ] && CLIENT -p "$port" ping >/dev/null 2>&1; then
            continue
        fi
        SERVER LISTEN --dir "$folder/$port" --daemonize yes \
            --logfile node.log --pidfile "$(cd "$folder/$port" && pwd)/node.pid" \
            SETTINGS UNPROTECTED
    done
}

stop() {
    for port in $ports; do
        [ ! -e "$folder/$port/node.pid" ] || CLIENT -p "$port" shutdown || true
    done
}

form() (
FORM
)

case "${1:-}" in
start)
    start
    form
    ;;
stop) stop ;;
*)
    echo "usage: sh $0 start|stop" >&2
    exit 2
    ;;
esac
