"""The clusters on which the suites run: real nodes or simulated ones, always on the same ports.

Everything runs in a separate network namespace that contains only these nodes, so the tests that
name other hosts and ports cannot reach anything.
"""

import contextlib
import os
import socket
import subprocess
import sys
import tempfile
import time

FIRST_PORT = 16379
# The default port of `hashslot ctl`.
CONTROL_PORT = 7878
INSIDE = "--inside"

# Redis refuses these commands and settings by default, but its own tests need them.
REAL_SETTINGS = [
    *("--cluster-enabled", "yes"),
    *("--save", ""),
    *("--enable-debug-command", "yes"),
    *("--enable-protected-configs", "yes"),
]


def enter_own_network():
    """Re-executes this program in a network namespace that has only a loopback interface."""
    if INSIDE in sys.argv:
        sys.argv.remove(INSIDE)
        return
    alone = ["unshare", "--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"']
    os.execvp(alone[0], [*alone, "sh", sys.executable, *sys.argv, INSIDE])


@contextlib.contextmanager
def real(_program, masters, first_port=FIRST_PORT):
    """Real nodes: one that owns all slots, or `masters` with a replica each."""
    ports = range(first_port, first_port + (1 if masters == 1 else 2 * masters))
    with contextlib.ExitStack() as nodes:
        for port in ports:
            command = ["redis-server", "--port", str(port), *REAL_SETTINGS]
            nodes.enter_context(started(command, port))
        if masters == 1:
            ask(first_port, "CLUSTER ADDSLOTSRANGE 0 16383")
        else:
            create = ["redis-cli", "--cluster", "create", *(f"127.0.0.1:{port}" for port in ports)]
            create += ["--cluster-replicas", "1", "--cluster-yes"]
            subprocess.run(create, check=True, stdout=subprocess.DEVNULL)
        wait_until("the cluster is ok", lambda: all(map(is_ok, ports)))
        yield


@contextlib.contextmanager
def hashslot(program, masters, first_port=FIRST_PORT):
    """A simulated cluster of the same shape as the real one, served by the CLI."""
    command = [program, "serve", "--redis", "--no-open", "--no-page", "--trace", "off"]
    command += ["--first-port", str(first_port)]
    command += ["--standalone"] if masters == 1 else ["--masters", str(masters)]
    with started(command, first_port):
        wait_until("the cluster is ok", lambda: is_ok(first_port))
        yield


@contextlib.contextmanager
def empty_nodes(program, count=1, first_port=FIRST_PORT, options=()):
    """Simulated nodes that do not know each other; `simulated/redis-server` starts further ones."""
    command = [program, "serve", "--redis", "--no-open", "--no-page", "--trace", "facts", "--empty"]
    command += ["--nodes", str(count), "--first-port", str(first_port), "--port", str(CONTROL_PORT)]
    with started([*command, *options], first_port):
        yield


SIDES = {"real": real, "hashslot": hashslot}


@contextlib.contextmanager
def started(command, port):
    """Starts a server in a temporary folder, and waits until it replies on `port`."""
    with tempfile.TemporaryDirectory() as folder:
        quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
        server = subprocess.Popen(command, cwd=folder, **quiet)
        try:
            wait_until(f"{command[0]} listens", lambda: ask(port, "PING"))
            yield
        finally:
            server.kill()
            server.wait()


def is_ok(port):
    return "cluster_state:ok" in ask(port, "CLUSTER INFO")


def ask(port, line):
    """Sends one command and returns the reply; empty if the connection fails."""
    try:
        with socket.create_connection(("127.0.0.1", port), timeout=5) as server:
            server.sendall(line.encode() + b"\r\n")
            return server.recv(65536).decode()
    except OSError:
        return ""


def wait_until(what, holds):
    for _ in range(600):
        if holds():
            return
        time.sleep(0.05)
    raise SystemExit(f"30 seconds have passed, and this is still not true: {what}")
