"""Increments counters with redis-py. Prints each reply, and at SIGTERM its current wait."""

import itertools
import os
import signal
import sys
import time

import redis


def say(*words):
    """Prints a line in one write. SIGTERM could come between the several writes of `print`."""
    sys.stdout.write(" ".join(map(str, words)) + "\n")


cluster = redis.RedisCluster.from_url(os.environ["REDIS_URL"])
begun = time.monotonic()
signal.signal(signal.SIGTERM, lambda *_: sys.exit(say("waiting", int(time.monotonic() - begun))))
for number in itertools.cycle(range(13)):
    begun, key = time.monotonic(), f"counter:{number}"
    try:
        if number == 12:
            cluster.mset({"{a}1": "x", "{a}2": "y"})
        else:
            say(key, cluster.incr(key))
    except Exception as error:  # any error that an application would see
        say(key, "error", error)
    time.sleep(0.02)
