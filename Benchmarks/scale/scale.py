#!/usr/bin/env python3
"""What idle sessions, many partitions, a huge channel and stored messages cost. Starts three nodes of its own.

    scale.py ROOST idle --partitions 256 --sessions 2000 8000
    scale.py ROOST channel --members 100000 --online 3000 --readers 80000
    scale.py ROOST age --messages 1000000

All figures are sums over the three nodes. docs/reference/performance.md has results.
"""
import argparse, asyncio, contextlib, glob, json, os, resource, shutil, subprocess, sys, tempfile, time, uuid
from collections.abc import Awaitable
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/Support"))

from local_cluster import LocalCluster, local_nodes, write_cluster_json

CHANNEL = str(uuid.UUID(int=1, version=4))
Connection = tuple[asyncio.StreamReader, asyncio.StreamWriter]


class Cluster:
    def __init__(self, options):
        self.roost, self.bench = options.roost, options.bench or options.roost
        self.ports = [options.port + n for n in range(3)]
        nodes = local_nodes((f"node-{n}" for n in range(3)), (port + step for port in self.ports for step in (0, 10, 20)))
        limits = dict(max_members=100_000, calls_per_second_user=0, deliveries_per_second_user=0,
                      messages_per_second_user=0, bytes_per_second_user=0)
        write_cluster_json(Path.cwd(), nodes, cluster="scale", partitions=options.partitions, limits=limits,
                           durability=dict(cache_bytes=options.cache_bytes), search=options.search, security=dict(scrypt_log_n=10))
        self.local = LocalCluster(Path.cwd(), self.roost)
        self.processes = []

    def start(self):
        self.local.up()
        self.pids = [self.local.pid(n) for n in range(3)]

    def close(self):
        for process in reversed(self.processes):
            process.terminate()
            process.wait()
        self.local.close()

    def load(self, arguments):
        self.processes.append(subprocess.Popen([self.bench, "bench", *arguments.split()], stdout=subprocess.PIPE))
        return self.processes[-1]

    def files(self, pattern):
        return [path for pid in self.pids for path in glob.glob(f"/proc/{pid}/{pattern}")]

    def cpu_ms(self):
        """Of each node."""
        return [time.clock_gettime((~int(pid) << 3) | 2) * 1e3 for pid in self.pids]  # as clock_getcpuclockid does

    def kilobytes(self):
        return sum(int(line.split()[1]) for path in self.files("status") for line in open(path) if "RssAnon" in line)


@contextlib.contextmanager
def running(options, directory):
    os.makedirs(directory, exist_ok=True)
    os.chdir(directory)
    with contextlib.closing(Cluster(options)) as cluster:
        cluster.start()
        yield cluster


def age(options, old):
    """A new and an old cluster take turns, so that a machine whose speed varies affects both alike."""
    def cost(directory, arguments):
        with running(options, directory) as cluster:
            load = cluster.load(f"--pairs {options.pairs} {arguments} --users-file users.json --json")
            report = load.communicate()[0]
            assert load.returncode == 0, report
            return json.loads(report)["cpu_us_per_delivered"]

    if not os.path.exists(f"{old}/aged"):
        cost(old, f"--window 64 --messages {options.messages} --warmup 0")
        open(f"{old}/aged", "w").close()
    rounds = []
    for _ in range(options.rounds):
        with tempfile.TemporaryDirectory() as new, tempfile.TemporaryDirectory() as copy:
            shutil.copytree(old, copy, dirs_exist_ok=True)  # so that every round starts with the same messages
            os.sync()
            rounds.append([cost(directory, options.load) for directory in (new, copy)])
        print("µs of CPU per message: {:.1f} new, {:.1f} old".format(*rounds[-1]), flush=True)
    new_total, old_total = map(sum, zip(*rounds))
    print(f"old / new: {old_total / new_total:.2f}")


def measure_idle(cluster, options):
    sessions = 0
    for more in [0, *options.sessions]:
        start = sum(cluster.cpu_ms())
        if more:
            wanted = len(cluster.files("fd/*")) + more - 10
            load = cluster.load(f"--idle {more} --duration 3600 --users-file users-{sessions}.json")
            while len(cluster.files("fd/*")) < wanted and load.poll() is None:
                time.sleep(0.5)
            assert load.poll() is None, "the sessions did not open"
            sessions += more
        opening = (sum(cluster.cpu_ms()) - start) / max(1, more)
        time.sleep(options.settle)
        start = sum(cluster.cpu_ms())
        time.sleep(30)  # one heartbeat of each session
        cpu = (sum(cluster.cpu_ms()) - start) / 30
        print(f"{sessions} sessions: {cluster.kilobytes()} kB, {cpu:.1f} ms of CPU a second, "
              f"{opening:.2f} ms to open one", flush=True)


def idle(options, directory):
    """Twice: the first time the devices are new, and each is written to the log."""
    for devices in ("new", "known"):
        print(f"{devices} devices", flush=True)
        with running(options, directory) as cluster:
            measure_idle(cluster, options)


async def call(connection, key, method, path, body):
    reader, writer = connection
    body = json.dumps(body)
    while True:
        writer.write(f"{method} /api{path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {key}\r\n"
                     f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        head = (await reader.readuntil(b"\r\n\r\n")).lower()
        answer = await reader.readexactly(int(head.split(b"content-length:")[1].split()[0]))
        if head[9:12] not in (b"429", b"503"):
            assert head[9:10] == b"2", answer
            return json.loads(answer)
        await asyncio.sleep(0.2)


async def each(cluster, numbers, work, at_once=192):
    async def worker(port):
        with contextlib.closing((connection := await asyncio.open_connection("127.0.0.1", port))[1]):
            for number in numbers:
                await work(connection, number)
    numbers = iter(numbers)
    await asyncio.gather(*(worker(cluster.ports[n % 3]) for n in range(at_once)))


async def listen(reader, writer, arrivals):
    def say(opcode, payload):
        writer.write(bytes([0x80 | opcode, 0x80 | len(payload), 0, 0, 0, 0]) + payload)
    while True:
        kind, length = await reader.readexactly(2)
        payload = await reader.readexactly(length if length < 126 else int.from_bytes(await reader.readexactly(2), "big"))
        if kind == 0x89:
            say(10, payload)
        elif kind == 0x88:
            raise SystemExit(f"a session was closed with {int.from_bytes(payload[:2], 'big')} {payload[2:].decode()}")
        elif kind == 0x81 and (frame := json.loads(payload))["op"] == "message":
            arrivals.append(time.monotonic())
            say(1, b'{"op":"ack","n":%d}' % frame["n"])


async def once(cluster, key, method, path, body):
    return await call(await asyncio.open_connection("127.0.0.1", cluster.ports[0]), key, method, path, body)


async def api_key(cluster):
    made = subprocess.check_output([cluster.roost, "apikeys", "create", "--name", f"scale-{time.time_ns()}"], text=True)
    await asyncio.sleep(1)  # until all nodes know it
    return made[made.index("rk_"):].split()[0]


async def open_session(cluster: Cluster, key: str, connection: Connection, name: str, node: int) -> Connection:
    user = await call(connection, key, "POST", "/server/tokens", dict(user=name))
    while True:
        reader, writer = await asyncio.open_connection("127.0.0.1", cluster.ports[node % 3])
        writer.write(f"GET /api/ws/{user['user_id']}?device_id=d&features=changes,signals HTTP/1.1\r\n"
                     "Host: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                     f"Sec-WebSocket-Key: {'A' * 22}==\r\n"
                     f"Sec-WebSocket-Protocol: roost.v1, {user['access_token']}\r\n\r\n".encode())
        if b" 101 " in await reader.readuntil(b"\r\n\r\n"):
            return reader, writer
        await asyncio.sleep(1)


async def ping(session: Connection) -> None:
    """The node's event loop answers by itself, as soon as its turn has ended."""
    reader, writer = session
    writer.write(bytes([0x89, 0x84, 0, 0, 0, 0]) + b"turn")
    await reader.readuntil(b"\x8a\x04turn")


async def longest_turn(session: Connection, seconds: float) -> float:
    """In milliseconds. It counts the time in which the node or this script waits for a processor too."""
    longest, end = 0.0, time.monotonic() + seconds
    while (sent := time.monotonic()) < end:
        await ping(session)
        longest = max(longest, time.monotonic() - sent)
        await asyncio.sleep(0.001)
    return round(longest * 1e3, 1)


async def give_cursors(cluster: Cluster, key: str, readers: int) -> None:
    sent = await once(cluster, key, "POST", "/server/messages", {"as": "user0", "conversation_id": CHANNEL, "content": 0})
    mark = json.dumps(dict(op="read", conversation_id=CHANNEL, seq=sent["seq"])).encode()

    async def read(connection: Connection, number: int) -> None:
        with contextlib.closing((session := await open_session(cluster, key, connection, f"user{number}", number))[1]):
            session[1].write(bytes([0x81, 0x80 | len(mark), 0, 0, 0, 0]) + mark)
            await ping(session)

    await each(cluster, range(readers), read)
    await asyncio.sleep(6)  # until the marks are committed


async def fill_channel(cluster, options):
    key = await api_key(cluster)
    await each(cluster, range(options.members), lambda c, n: call(c, key, "PUT", f"/server/users/user{n}", {}))
    owner = (await once(cluster, key, "POST", "/server/tokens", dict(user="user0")))["access_token"]
    await once(cluster, owner, "POST", "/conversations", dict(id=CHANNEL, type="channel", name="news"))
    for first in range(0, options.members, 1000):
        start, users = sum(cluster.cpu_ms()), [f"user{n}" for n in range(options.members)[first:first + 1000]]
        await once(cluster, owner, "POST", f"/conversations/{CHANNEL}/members", dict(action="add", user_ids=users))
        if first % 10_000 == 9_000:
            print(f"adding 1,000 members to {first}: {sum(cluster.cpu_ms()) - start:.0f} ms of CPU", flush=True)
    if options.readers:
        await give_cursors(cluster, key, min(options.readers, options.members))
    await asyncio.sleep(2)  # until all rows are written, so that the next start has nothing to apply


async def measure_channel(cluster, options):
    key, arrivals, listeners = await api_key(cluster), [], []
    message = {"as": "user0", "conversation_id": CHANNEL, "content": "x" * 256}

    async def connect(connection, number):
        session = await open_session(cluster, key, connection, f"user{number}", number)
        listeners.append(asyncio.create_task(listen(*session, arrivals)))

    async def post(count):
        start, slowest = cluster.cpu_ms(), 0
        for _ in range(count):
            arrivals.clear()
            sent = time.monotonic()
            await once(cluster, key, "POST", "/server/messages", message)
            await asyncio.sleep(2)
            assert len(arrivals) == len(listeners), f"{len(arrivals)} of {len(listeners)} arrived"
            slowest = max([slowest, *(arrival - sent for arrival in arrivals)])
        return [round((now - then) / count) for now, then in zip(cluster.cpu_ms(), start)], round(slowest * 1e3)

    async def beside_others(count, what):
        load = cluster.load("--pairs 8 --rate 200 --warmup 1 --duration 10 --users-file others.json --json")
        await asyncio.sleep(3)
        cpu, _ = await post(count) if count else (None, None)
        report = json.loads(await asyncio.to_thread(load.stdout.read))
        print(f"other users' latency beside {what}: {report['delivery_ms']}", flush=True)
        return cpu

    async def probed(work: Awaitable[Any], what: str) -> Any:
        result, *turns = await asyncio.gather(work, *(longest_turn(probe, 12) for probe in probes))
        print(f"longest turn of each node beside {what}: {turns} ms", flush=True)
        return result

    control, probes = await asyncio.open_connection("127.0.0.1", cluster.ports[0]), []
    for node in range(3):
        await call(control, key, "PUT", f"/server/users/probe{node}", {})
        probes.append(await open_session(cluster, key, control, f"probe{node}", node))
    await probed(beside_others(0, "nothing"), "nothing")
    cpu = await probed(beside_others(1, "the first message, which loads the channel"), "that message")
    for _, writer in probes:
        writer.close()
    print(f"that message: {cpu} ms of CPU at the nodes, with other users and probes", flush=True)
    for online in (0, 1, min(options.online, options.members - 1)):
        await each(cluster, range(len(listeners) + 1, online + 1), connect, at_once=48)
        connected = last = time.monotonic()
        while time.monotonic() < last + 4:  # they get the earlier messages first
            await asyncio.sleep(0.5)
            last = max([last, *arrivals[-1:]])
        print(f"{online} online: caught up {last - connected:.1f} s after the last connected", flush=True)
        before = cluster.cpu_ms()
        await asyncio.sleep(6)
        idling = [(now - then) / 3 for now, then in zip(cluster.cpu_ms(), before)]
        busy, slowest = await post(3)
        cpu = [round(used - unused) for used, unused in zip(busy, idling)]
        print(f"{online} online: {cpu} ms of CPU per message beyond idling, last delivery after {slowest} ms, "
              f"{cluster.kilobytes()} kB", flush=True)
    await beside_others(0, "nothing")
    await beside_others(4, "four such messages")


def channel(options, directory):
    """The nodes start again after filling, so that the channel is not in their caches."""
    if not os.path.exists(f"{directory}/filled"):
        with running(options, directory) as cluster:
            asyncio.run(fill_channel(cluster, options))
        open("filled", "w").close()
    with running(options, directory) as cluster:
        asyncio.run(measure_channel(cluster, options))


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
parser.add_argument("roost", type=os.path.abspath)
parser.add_argument("what", choices=["idle", "channel", "age"])
parser.add_argument("--bench", type=os.path.abspath, help="another build to make the load")
parser.add_argument("--directory", type=os.path.abspath, help="keeps the cluster's data for the next run")
parser.add_argument("--port", type=int, default=18001)
parser.add_argument("--partitions", type=int, default=32)
parser.add_argument("--sessions", type=int, nargs="*", default=[2000], help="opened one batch after the other")
parser.add_argument("--settle", type=int, default=35, help="seconds to wait before measuring idle nodes")
parser.add_argument("--members", type=int, default=100_000)
parser.add_argument("--online", type=int, default=3000)
parser.add_argument("--readers", type=int, default=0, help="members who get a cursor when the channel is filled")
parser.add_argument("--messages", type=int, default=1_000_000, help="stored in the old cluster")
parser.add_argument("--cache-bytes", type=int, default=32 << 20, help="with less than the channel takes, it is evicted")
parser.add_argument("--load", default="--window 16 --warmup 3 --duration 8", help="what `age` measures")
parser.add_argument("--pairs", type=int, default=32, help="the conversations that `age` fills and measures")
parser.add_argument("--rounds", type=int, default=5)
parser.add_argument("--search", choices=["on", "off"], default="on")
options = parser.parse_args()
resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
with tempfile.TemporaryDirectory() as temporary:
    dict(idle=idle, channel=channel, age=age)[options.what](options, options.directory or temporary)
