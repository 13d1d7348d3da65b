# Forms the cluster. If it has formed before, reconnects its nodes, whose addresses may have changed.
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
resolve() { RESOLVE; }
address() { echo "$(resolve "${1%:*}"):${1##*:}"; }
# The current addresses of the peers to which a node has no working link.
missing() {
    linked="$(ask "$1" cluster nodes | grep -vE 'myself|handshake|noaddr|fail[?, ]|disconnected' |
        cut -d ' ' -f 2 | cut -d @ -f 1)"
    echo "$addresses" | grep -vxF -e "$(address "$1")" -e "$linked"
}
meet_missing() { missing "$1" | sed 's/\(.*\):/cluster meet \1 /' | ask "$1" >/dev/null; }
is_connected() {
    if [ -n "$(missing "$1")" ]; then
        meet_missing "$1"
        return 1
    fi
    knows_all "$1"
}
all_know() {
    for node in $nodes; do
        [ "$(ask "$node" cluster nodes | grep -v handshake | grep -c connected)" = "$1" ] || return 1
    done
}

for node in $nodes; do await answers "$node"; done
addresses="$(for node in $nodes; do address "$node"; done)"
if all_know 1; then
ORDERS
elif all_know COUNT; then
    for node in $nodes; do meet_missing "$node"; done
else
    echo "The nodes have the data of a cluster of another size, or a node has lost its data." >&2
    echo "Compare 'cluster nodes' on all nodes. To begin again, delete the data of all nodes." >&2
    exit 1
fi
for node in $nodes; do await is_connected "$node"; done
for node in $nodes; do await is_well "$node"; done
echo "The cluster is ready."
