"""Runs the tests of Redis or redis-py on real and on simulated nodes, and prints who passes what.

    python3 tests/suites/measure.py SUITE TREE PROGRAM [PART...]

SUITE is one of these. TREE is a copy of its source, with the tests:

    redis          Redis 7.0.15, on one node; needs tclsh
    redis-cluster  `tests/cluster` of Redis 7.0.15, on 20 nodes; needs tclsh
    redis-py       redis-py 8.1.0; needs pytest, pytest-asyncio and pytest-timeout in the Python
                   that runs this file
    ioredis        ioredis 6.0.0, after `npm install` there
    redis-rs       redis-rs 1.6.0, after this in its folder `redis`:
                   `cargo test --no-run --features cluster --test test_cluster`

PROGRAM is the finished `hashslot`. A part is a unit such as `unit/type/set`, or a file such as
`02-failover` or `tests/test_cluster.py`; without one, all parts run that fit a cluster. All need
redis-server and redis-cli.

With --distinct-min, the run has a verdict. Its exit code is 1 if fewer distinct tests pass on
hashslot, or if a test fails there that no --may-fail names.
"""

import argparse
import contextlib
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from shutil import which

from servers import CONTROL_PORT, FIRST_PORT, SIDES, empty_nodes, enter_own_network

PART_SECONDS_MAX = 1800


class Suite:
    """The base class of the test suites, with their defaults."""

    masters = 3
    first_port = FIRST_PORT

    def __init__(self, tree):
        self.tree = tree

    def nodes(self, side, program):
        """Returns the cluster on which one part runs."""
        return SIDES[side](program, self.masters, self.first_port)

    def variables(self, _side):
        """Returns extra environment variables for the tests."""
        return {}


def link_program(tree: Path, name: str) -> None:
    """Puts an installed program where the tests of Redis look for the one that they have built."""
    link = tree / "src" / name
    if not link.exists():
        link.parent.mkdir(exist_ok=True)
        link.symlink_to(which(name))


class Redis(Suite):
    """Redis's own tests, with the flags that its CI uses for cluster mode."""

    masters = 1
    flags = ["--cluster-mode", "--tags", "-slow", "--durable"]
    # These tests write into the server's working directory on the local disk. Simulated nodes only
    # report a directory name, which may belong to another process.
    of_disk = "/^Dumping an RDB"
    passed = re.compile(r"\[ok\]: (.*) \(\d+ ms\)")
    failed = re.compile(r"\[(?:err|exception)\]: (.*?)(?: in tests/\S+)?")

    def __init__(self, tree):
        super().__init__(tree)
        link_program(tree, "redis-cli")

    def parts(self):
        text = (self.tree / "tests/test_helper.tcl").read_text()
        return re.search(r"set ::all_tests \{(.*?)\}", text, re.DOTALL)[1].split()

    def command(self, unit, side):
        at = ["--host", "127.0.0.1", "--port", str(FIRST_PORT)]
        skipped = ["--skiptest", self.of_disk] if side == "hashslot" else []
        return ["./runtest", *at, *self.flags, *skipped, "--single", unit]


class RedisCluster(Suite):
    """Redis's own tests of failover, gossip and resharding. Each file gets new nodes."""

    # Both numbers are fixed in the suite's harness.
    first_port = 30000
    node_count = 20
    # The defaults of a real server, where hashslot has others.
    settings = [
        *("--node-timeout", "15s"),
        *("--set", "appendfsync=everysec"),
        *("--set", "save=3600 1 300 100 60 10000"),
        # The harness sets this.
        *("--set", "repl-diskless-sync-delay=0"),
    ]
    passed = re.compile(r"\[ok\] (.*)")
    failed = re.compile(r"\[failed\] (.*)")

    def __init__(self, tree: Path) -> None:
        super().__init__(tree)
        link_program(tree, "redis-cli")
        link_program(tree, "redis-server")

    def parts(self) -> list[str]:
        return sorted(file.stem for file in (self.tree / "tests/cluster/tests").glob("*.tcl"))

    def nodes(self, side: str, program: Path) -> contextlib.AbstractContextManager:
        if side == "real":
            return contextlib.nullcontext()
        return empty_nodes(program, self.node_count, self.first_port, self.settings)

    def command(self, name: str, side: str) -> list[str]:
        control_port = [] if side == "real" else [str(CONTROL_PORT)]
        return ["tclsh", str(Path(__file__).resolve().parent / "cluster.tcl"), name, *control_port]


class RedisPy(Suite):
    """The cluster tests of redis-py, with as many nodes as its CI uses."""

    passed = re.compile(r"\S+?::(\S.*) PASSED .*")
    failed = re.compile(r"\S+?::(\S.*) (?:FAILED|ERROR) .*")

    def parts(self):
        return ["tests/test_cluster.py", "tests/test_asyncio/test_cluster.py"]

    def command(self, file, _side):
        url = f"redis://localhost:{FIRST_PORT}/0"
        where = ["--redis-url", url, "--redis-cluster-nodes", str(2 * self.masters)]
        pytest = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", "-o", "addopts="]
        # The nodes do not support TLS.
        chosen = ["-k", "not TestSSL", "--timeout=300", file]
        return [*pytest, "--verbose", "--tb=short", *where, *chosen]


class IoRedis(Suite):
    """The tests of ioredis that need a cluster, which they expect on these ports."""

    first_port = 3000
    passed = re.compile(r"ok \d+ (.*)")
    failed = re.compile(r"not ok \d+ (.*)")

    def parts(self):
        files = (self.tree / "test/cluster").glob("**/*.ts")
        return sorted(str(file.relative_to(self.tree)) for file in files)

    def command(self, file, _side):
        mocha = self.tree / "node_modules/.bin/mocha"
        return [str(mocha), "--no-experimental-strip-types", "--exit", "--reporter", "tap", file]

    def variables(self, _side):
        return {"TS_NODE_TRANSPILE_ONLY": "true", "NODE_ENV": "test"}


class RedisRs(Suite):
    """The tests of redis-rs for clusters. They start nodes themselves, a new cluster for each."""

    passed = re.compile(r"test (\S+) \.\.\. ok")
    failed = re.compile(r"test (\S+) \.\.\. FAILED")

    def parts(self):
        return ["test_cluster"]

    def nodes(self, side, program):
        return contextlib.nullcontext() if side == "real" else empty_nodes(program)

    def command(self, name, _side):
        cargo = ["cargo", "test", "--offline", "--features", "cluster", "--test", name]
        return [*cargo, "--manifest-path", "redis/Cargo.toml", "--", "--test-threads=1"]

    def variables(self, side):
        # There, `redis-server` is a node of the simulated cluster.
        simulated = Path(__file__).parent / "simulated"
        path = os.environ["PATH"]
        return {"PATH": path if side == "real" else f"{simulated}:{path}"}


SUITES = {
    "redis": Redis,
    "redis-cluster": RedisCluster,
    "redis-py": RedisPy,
    "ioredis": IoRedis,
    "redis-rs": RedisRs,
}


def run(suite, part, side, log):
    """Runs one part, and returns the names of the passed and of the failed tests."""
    with log.open("wb") as out:
        tests = subprocess.Popen(
            suite.command(part, side),
            cwd=suite.tree,
            env={**os.environ, **suite.variables(side)},
            stdout=out,
            stderr=out,
            start_new_session=True,
        )
        try:
            tests.wait(PART_SECONDS_MAX)
            late = []
        except subprocess.TimeoutExpired:
            late = [f"(not done after {PART_SECONDS_MAX} seconds)"]
        finally:
            # A suite can leave processes behind.
            try:
                os.killpg(tests.pid, signal.SIGKILL)
            except ProcessLookupError:
                pass
            tests.wait()
    text = re.sub(r"\x1b\[[\d;]*m", "", log.read_text(errors="replace"))
    passed, failed = (
        [found[1] for line in text.splitlines() if (found := result.fullmatch(line))]
        for result in (suite.passed, suite.failed)
    )
    return passed, failed + late


def count_distinct(names: list[str]) -> int:
    """Ignores the numbers in the names, which some tests draw at random."""
    return len({re.sub(r"\d+", "", name) for name in names})


def shortfalls(passed: list[str], failed: list[str], options: argparse.Namespace) -> list[str]:
    """Returns the ways in which hashslot's results are worse than the options allow."""
    found = [f"unexpected failure: {name}" for name in failed if name not in options.may_fail]

    # A file that breaks off reports no failure for its remaining tests.
    distinct = count_distinct(passed)
    if distinct < options.distinct_min:
        found.append(f"{distinct} distinct tests passed, but {options.distinct_min} must")
    return found


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("suite", choices=SUITES)
    parser.add_argument("tree", type=Path)
    parser.add_argument("program", type=Path)
    parser.add_argument("parts", nargs="*")
    parser.add_argument("--only", choices=SIDES, help="run one side")
    parser.add_argument("--logs", type=Path, help="keep here what the tests print")
    parser.add_argument("--distinct-min", type=int, help="the tests that must pass on hashslot")
    parser.add_argument("--may-fail", action="append", default=[], metavar="TEST")
    options = parser.parse_intermixed_args()
    if options.distinct_min is not None and options.only == "real":
        parser.error("--distinct-min judges hashslot, which --only real leaves out")
    suite = SUITES[options.suite](options.tree.resolve())
    logs = (options.logs or Path(tempfile.mkdtemp())).resolve()
    logs.mkdir(parents=True, exist_ok=True)

    sides = [options.only] if options.only else list(SIDES)
    all_passed = {side: [] for side in sides}
    all_failed = {side: [] for side in sides}
    empty_parts = []
    print(f"{'part':<36}", *(f"{side:>9}" for side in sides), "  seconds", flush=True)
    for part in options.parts or suite.parts():
        passed, failed, seconds = {}, {}, []
        for side in sides:
            started = time.monotonic()
            with suite.nodes(side, options.program.resolve()):
                log = logs / f"{part.replace('/', '-')}.{side}.log"
                passed[side], failed[side] = run(suite, part, side, log)
            all_passed[side] += passed[side]
            all_failed[side] += failed[side]
            seconds.append(f"{time.monotonic() - started:.0f}")
        if not any(passed.values()) and not any(failed.values()):
            empty_parts.append(part)
            continue
        counts = (f"{len(passed[side]):>9}" for side in sides)
        print(f"{part:<36}", *counts, " ", "/".join(seconds), flush=True)
        for side in sides:
            for name in failed[side]:
                print(f"    fails on {side}: {name}", flush=True)

    print(f"{'all':<36}", *(f"{len(all_passed[side]):>9}" for side in sides))
    # A suite can repeat the same tests to set up each file.
    print(f"{'distinct names':<36}", *(f"{count_distinct(all_passed[side]):>9}" for side in sides))
    if empty_parts:
        print("No test ran in:", ", ".join(empty_parts))
    print(f"What the tests printed is in {logs}", file=sys.stderr)

    if options.distinct_min is not None:
        problems = shortfalls(all_passed["hashslot"], all_failed["hashslot"], options)
        if problems:
            sys.exit("\n".join(problems))


if __name__ == "__main__":
    enter_own_network()
    main()
