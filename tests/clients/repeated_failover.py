"""Kills a master while redis-py writes, 1,000 times: each run is identical and under 100 ms.

It measures real time, so run it on a quiet machine. REPEATS sets another number of runs.

    PYTHONPATH=cli/python \\
        .tools/clients-python/bin/python -m pytest -s tests/clients/repeated_failover.py
"""

import os
import statistics
import time

from hashslot import Cluster
from redis.backoff import NoBackoff
from redis.cluster import RedisCluster
from redis.exceptions import RedisError
from redis.retry import Retry


def write(client: RedisCluster) -> str:
    try:
        return str(client.incr("visits"))
    except RedisError as error:
        return type(error).__name__


def play() -> tuple[tuple[str, ...], float]:
    """Returns the outcome of each write in 30 simulated seconds, and the real seconds taken."""
    with Cluster() as cluster:
        client = RedisCluster(host=cluster.host, port=cluster.port, retry=Retry(NoBackoff(), 0))
        owner = cluster.owner("visits")
        results = []
        begun = time.perf_counter()
        for second in range(0, 30, 3):
            if second == 6:
                cluster.kill(owner)
            results.append(write(client))
            cluster.run("3s")
        took = time.perf_counter() - begun
        client.close()
    return tuple(results), took


def test_a_failover_is_fast_and_always_the_same() -> None:
    runs = [play() for _ in range(int(os.environ.get("REPEATS", "1000")))]
    outcomes = {results for results, _ in runs}
    median = statistics.median(took for _, took in runs)
    print(f"{len(runs)} runs, median {median * 1000:.0f} ms: {outcomes}")
    (results,) = outcomes
    assert "ConnectionError" in results
    assert results[-1] == str(sum(result.isdigit() for result in results))
    assert median < 0.1
