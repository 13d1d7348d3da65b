"""Writes keys sequentially with redis-py, and prints the outcome of each command."""

import itertools
import sys
import time

import redis

if sys.argv[1] == "--version":
    sys.exit(print(f"redis-py {redis.__version__}"))

cluster = redis.RedisCluster(host="127.0.0.1", port=int(sys.argv[1]))
for number in itertools.cycle(range(100)):
    begun = time.monotonic()
    error = None
    try:
        cluster.set(f"python:{number}", number)
    except Exception as caught:  # any error that an application would see
        error = type(caught).__name__
    took = round((time.monotonic() - begun) * 1000)
    print(f"error {took} {error}" if error else f"ok {took}", flush=True)
    time.sleep(0.02)
