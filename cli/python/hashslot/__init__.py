"""A simulated Redis Cluster for tests: real clients connect to it, and the test injects faults.

    from hashslot import Cluster

    with Cluster() as cluster:
        client = RedisCluster(host=cluster.host, port=cluster.port)
        client.set("user:1", "alice")
        cluster.kill(cluster.owner("user:1"))
        cluster.run("30s")
        assert client.get("user:1") == b"alice"

Simulated time advances only when the test requests it, so 30 seconds take a few milliseconds.
The pytest fixture `hashslot` gives each test such a cluster.
"""

from __future__ import annotations

import http.client
import json
import os
import shutil
import subprocess
import sysconfig
import threading
from binascii import crc_hqx
from pathlib import Path
from types import TracebackType
from typing import Any
from urllib.parse import urlsplit

__all__ = ["Cluster", "Refused"]

SLOTS = 16384


class Refused(Exception):
    """The cluster rejected or failed a request; the message explains how to correct it."""


class Cluster:
    """A cluster of simulated nodes, each on its own port; stopped at the end of the `with` block.

    The options are those of `hashslot serve --redis`, as in `Cluster("--masters", "5")`. With
    `speed="1"`, the cluster runs in real time.
    """

    def __init__(self, *options: str, speed: str = "0") -> None:
        command = [program(), "serve", "--redis", "--port", "0", "--ready-json", "--speed", speed]
        self._process = subprocess.Popen([*command, *options], stdout=subprocess.PIPE)
        assert self._process.stdout is not None
        line = self._process.stdout.readline()
        if not line:
            code = self._process.wait()
            raise RuntimeError(f"hashslot ended with the exit code {code}; it has said why")
        ready = json.loads(line)
        self.url: str = ready["url"]
        self.host: str = ready["host"]
        self.seed: int = ready["seed"]
        self.ports: list[int] = [node["port"] for node in ready["nodes"]]
        self._lock = threading.Lock()
        self._http = http.client.HTTPConnection(urlsplit(self.url).netloc, timeout=60)

    @property
    def port(self) -> int:
        """The port of the first node."""
        return self.ports[0]

    def do(self, line: str) -> list[str]:
        """Runs a step in lesson syntax, such as `$ pause 7001`, and returns its output."""
        answer = self._ask("POST", "/api/do", {"line": line})
        printed: list[str] = answer["printed"]
        if answer["refused"]:
            raise Refused(printed[0])
        return printed

    def run(self, span: str) -> None:
        """Advances simulated time, as in `run("1.5s")`."""
        self.do(f"$ run {span}")

    def run_until(self, condition: str, within: str = "60s") -> None:
        """Advances simulated time until a condition holds, such as `7004 is master`."""
        self.do(f"$ run until {condition} within {within}")

    def kill(self, port: int) -> None:
        """Kills the process of a node: its connections are closed, and new ones are refused."""
        self.do(f"$ kill {port}")

    def restart(self, port: int) -> None:
        """Restarts a node that was killed."""
        self.do(f"$ restart {port}")

    def owner(self, key: str) -> int:
        """Returns the port of the master that owns the key's slot."""
        slot = slot_of(key.encode())
        for arc in self._ask("GET", "/api/stage")["ring"]:
            if arc["slots"]["first"] <= slot <= arc["slots"]["last"] and arc["owner"]:
                return int(arc["owner"])
        raise LookupError(f"no node owns the slot {slot} of {key!r}")

    def requests(self) -> dict[str, Any]:
        """Counts the outcomes of all clients' requests: `served`, `refused`, `lost` and more."""
        return dict(self._ask("GET", "/api/clients")["requests"])

    def clients(self) -> list[dict[str, Any]]:
        """Returns each client's `name`, `requests`, `outages`, `losses` and `mistakes`."""
        return list(self._ask("GET", "/api/clients")["clients"])

    def mistakes(self, *, probable: bool = False) -> list[dict[str, Any]]:
        """Returns the certain mistakes of all clients, for `assert not cluster.mistakes()`.

        With `probable`, it includes missing timeouts and blind retries, which no server can prove.
        """
        return [
            {"client": client["name"], **mistake}
            for client in self.clients()
            for mistake in client["mistakes"]
            if probable or mistake["certain"]
        ]

    def save(self, path: str | os.PathLike[str]) -> None:
        """Saves the run so far to a file, which `hashslot run` and the web app can replay."""
        Path(path).write_bytes(self._request("GET", "/api/run"))

    def close(self) -> None:
        """Stops the cluster."""
        self._http.close()
        self._process.terminate()
        self._process.wait()
        if self._process.stdout is not None:
            self._process.stdout.close()

    def __enter__(self) -> Cluster:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()

    def _ask(self, method: str, path: str, body: object = None) -> Any:
        return json.loads(self._request(method, path, body))

    def _request(self, method: str, path: str, body: object = None) -> bytes:
        sent = None if body is None else json.dumps(body)
        with self._lock:
            self._http.request(method, path, sent, {"content-type": "application/json"})
            answer = self._http.getresponse()
            text = answer.read()
        if answer.status != http.client.OK:
            problem = json.loads(text)
            raise Refused(f"{problem['error']}: {problem['help']}")
        return text


def program() -> str:
    """Finds the `hashslot` executable: the one installed with this package, or else on PATH."""
    installed = shutil.which("hashslot", path=sysconfig.get_path("scripts"))
    found = os.environ.get("HASHSLOT") or installed or shutil.which("hashslot")
    if found is None:
        raise FileNotFoundError("there is no program hashslot: install the package again")
    return found


def slot_of(key: bytes) -> int:
    """Returns the hash slot of a key; if the key has a hash tag, only the tag is hashed."""
    _, brace, rest = key.partition(b"{")
    tag, end, _ = rest.partition(b"}")
    return crc_hqx(tag if brace and end and tag else key, 0) % SLOTS
