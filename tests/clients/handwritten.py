"""A cluster client on plain sockets, for `hashslot drill`. An argument plants one mistake."""

import binascii
import itertools
import os
import socket
import sys
import time

MISTAKE = sys.argv[1] if sys.argv[1:] else None
HOST, SEED = os.environ["HASHSLOT_HOST"], int(os.environ["HASHSLOT_PORT"])
TIMEOUT = None if MISTAKE == "no_timeout" else 1


class ErrorReply(Exception):
    pass


def slot_of(key):
    tag, closed, _ = key.partition("{")[2].partition("}")
    is_tagged = tag and closed and MISTAKE != "wrong_slot"
    return binascii.crc_hqx((tag if is_tagged else key).encode(), 0) % 16384


class Stream:
    """Reads from a socket. Unlike the result of `makefile`, it is still usable after a timeout."""

    def __init__(self, connection):
        self.connection, self.data = connection, b""

    def receive(self):
        data = self.connection.recv(65536)
        if not data:
            raise ConnectionError("closed")
        self.data += data

    def read(self, size):
        while len(self.data) < size:
            self.receive()
        part, self.data = self.data[:size], self.data[size:]
        return part

    def readline(self):
        while b"\n" not in self.data:
            self.receive()
        return self.read(self.data.index(b"\n") + 1)


def read_reply(stream):
    line = stream.readline().decode()
    kind, rest = line[0], line[1:-2]
    if kind == "-":
        raise ErrorReply(*rest.split())
    if kind == "*":
        return [read_reply(stream) for _ in range(int(rest))]
    if kind == "$":
        return None if rest == "-1" else stream.read(int(rest) + 2)[:-2].decode()
    return int(rest) if kind == ":" else rest


class Client:
    def __init__(self):
        self.nodes, self.owners, self.connections = {SEED}, {}, {}
        self.refresh()

    def send(self, port, *args):
        if port not in self.connections:
            connection = socket.create_connection((HOST, port), TIMEOUT)
            self.connections[port] = connection, Stream(connection)
        connection, stream = self.connections[port]
        command = f"*{len(args)}\r\n" + "".join(f"${len(arg)}\r\n{arg}\r\n" for arg in args)
        try:
            connection.sendall(command.encode())
            return read_reply(stream)
        except OSError as error:
            mistake = "stale_replies" if isinstance(error, TimeoutError) else "no_reconnect"
            if MISTAKE != mistake:
                self.connections.pop(port)[0].close()
            raise

    def refresh(self, failed=None):
        for port in sorted(self.nodes - {failed}):
            try:
                ranges = self.send(port, "CLUSTER", "SLOTS")
            except (OSError, ErrorReply):
                continue
            for first, last, *nodes in ranges:
                self.owners.update(dict.fromkeys(range(first, last + 1), nodes[0][1]))
                self.nodes.update(node[1] for node in nodes)
            return

    def call(self, *args):
        slot, asking = slot_of(args[1]), False
        port = SEED if MISTAKE == "no_slot_map" else self.owners[slot]
        for _ in range(5):
            try:
                if asking and MISTAKE != "no_asking":
                    self.send(port, "ASKING")
                return self.send(port, *args)
            except ErrorReply as error:
                code = error.args[0]
                if code in ("MOVED", "ASK"):
                    port, asking = int(error.args[2].rpartition(":")[2]), code == "ASK"
                    if not asking or MISTAKE == "ask_kept_in_map":
                        self.owners[int(error.args[1])] = port
                    continue
                if code not in ("TRYAGAIN", "CLUSTERDOWN", "LOADING") or MISTAKE == "no_retry":
                    raise
            except OSError:
                if MISTAKE != "no_refresh":
                    self.refresh(failed=port)
                if MISTAKE != "blind_retry":
                    raise
            time.sleep(0.1)
            port, asking = self.owners[slot], False
        raise ErrorReply("too many attempts")


client = Client()
commands = [("INCR", f"counter:{number}") for number in range(12)]
commands.append(("MSET", "{a}1", "x", "{b}2" if MISTAKE == "cross_slot" else "{a}2", "y"))
for command in itertools.cycle(commands):
    try:
        print(command[1], client.call(*command))
    except (OSError, ErrorReply) as error:
        print(command[1], "error", error)
    time.sleep(0.02)
