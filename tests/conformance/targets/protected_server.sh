#!/bin/sh
# A stand-in for Redis 8.12: an older server with the startup check of
# cluster-bus-port-protected-mode. The tests fill in the path of that server.
setting="cluster-bus-port-protected-mode"
fatal() {
    printf '\n*** FATAL CONFIG FILE ERROR ***\n%s\n' "$1" >&2
    exit 1
}
protected=yes cluster=no tls=no previous=
if [ -f "${1:-}" ]; then
    while read -r name value; do
        [ "$name" != cluster-enabled ] || cluster="$value"
    done <"$1"
fi
for argument; do
    shift
    case "$previous" in
    --cluster-enabled) cluster="$argument" ;;
    --tls-cluster) tls="$argument" ;;
    "--$setting") protected="$argument" ;;
    esac
    [ "$argument" != --sentinel ] || cluster=no
    [ "$argument" = "--$setting" ] || [ "$previous" = "--$setting" ] || set -- "$@" "$argument"
    previous="$argument"
done
[ "$protected" = yes ] || [ "$protected" = no ] || fatal "argument must be 'yes' or 'no'"
[ "$cluster $protected $tls" != "yes yes no" ] || fatal "$setting is enabled but tls-cluster is disabled"
exec REAL_SERVER "$@"
