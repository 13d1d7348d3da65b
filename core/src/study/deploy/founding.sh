# Forms the cluster, unless it has formed before. Each order is repeated until its node takes it.
set -eu
LOGIN
nodes="NODES"
ask() {
    place="$1"
    shift
    CLIENT -h "${place%:*}" -p "${place##*:}" "$@"
}
says() { [ "$(ask "$1" cluster info | tr -d '\r' | sed -n "s/^cluster_$2://p")" = "$3" ]; }
order() {
    for _ in $(seq 300); do
        answer="$(ask "$@" 2>&1 || true)"
        [ "$answer" != OK ] || return 0
        sleep 0.2
    done
    echo "$*: $answer" >&2
    exit 1
}
await() {
    for _ in $(seq 600); do
        ! "$@" || return 0
        sleep 0.2
    done
    echo "It takes too long: $*" >&2
    exit 1
}
answers() { [ "$(ask "$1" ping 2>/dev/null)" = PONG ]; }
knows_all() { says "$1" known_nodes COUNT; }
knows_replicas() { [ "$(ask "$1" cluster nodes | grep -c slave)" = REPLICAS ]; }
is_well() { says "$1" state ok; }

for node in $nodes; do await answers "$node"; done
if says FIRST known_nodes 1; then
ORDERS
elif ! knows_all FIRST; then
    echo "The nodes have the data of a cluster of another size. Use that cluster, or delete its data." >&2
    exit 1
fi
for node in $nodes; do await is_well "$node"; done
echo "The cluster is ready."
