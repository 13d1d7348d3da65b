"""Checks that redis-py discovers all nodes of a cluster from one seed host, and follows ASK and
MOVED. Arguments: the host and the ports of the masters."""

import sys

import redis
from redis.cluster import ClusterNode, RedisCluster

from findings import Findings

HOST = sys.argv[1]
PORTS = [int(port) for port in sys.argv[2:]]
found = Findings(f"redis-py {redis.__version__}")


def say(port, *words):
    with redis.Redis(host=HOST, port=port, decode_responses=True) as one:
        return one.execute_command(*words)


START = ClusterNode(HOST, PORTS[0])
r = RedisCluster(startup_nodes=[START], decode_responses=True, socket_timeout=5)
for number in range(30):
    r.set(f"python:{number}", number)
found.equal("keys on all masters", [r.get(f"python:{number}") for number in range(30)],
            [str(number) for number in range(30)])
found.equal("where the masters are", sorted({node.host for node in r.get_primaries()}), [HOST])

key = f"python:open:{HOST}"
slot = r.keyslot(key)
source = r.get_node_from_key(key).port
target = next(port for port in PORTS if port != source)
ids = {port: say(port, "CLUSTER MYID") for port in PORTS}
say(target, "CLUSTER SETSLOT", slot, "IMPORTING", ids[source])
say(source, "CLUSTER SETSLOT", slot, "MIGRATING", ids[target])
found.equal("a write that gets ASK", r.set(key, "asked"), True)
for port in (target, source):
    say(port, "CLUSTER SETSLOT", slot, "NODE", ids[target])
found.equal("a read that gets MOVED", r.get(key), "asked")
found.tell()
