"""What a client decides about its connection."""

import math
from collections.abc import Callable
from typing import Literal

from .actions import (
    Action,
    Authorize,
    Deliver,
    Dial,
    DialSpare,
    DropSpare,
    HangUp,
    Renew,
    Report,
    Status,
    UseSpare,
    Write,
)
from .backoff import Backoff
from .errors import NODE_TOO_OLD, Disconnected, RoostError
from .frames import MAX_FRAME, Frame, check_size, repaired
from .ids import new_id
from .inbox import Inbox
from .liveness import WELCOME_WITHIN, Liveness
from .newest_seen import NewestSeen
from .nodes import Nodes
from .outbox import Outbox, is_slow_mode
from .renewal import Renewal

LATER = 5.0
"""How long to stay away at least from a node that says "too many"; four times as long at most."""
LASTING_AFTER = 5.0
"""A session that lasted so long ends the row of failures."""
MAX_REFUSED_TOKENS = 3


class Session:
    """Decides where to connect and when again, what to write and what to acknowledge.

    docs/internals/sdk-behaviour.md has the rules. A session has no socket and no clock. Call a method for each thing
    that happens, then perform what `act` returns, in order. Call `wake` when `wake_at` is reached. After a `HangUp`,
    report nothing more of that socket. Times are seconds of a clock that does not jump.
    """

    def __init__(self, nodes: Nodes, random: Callable[[], float]) -> None:
        self.nodes = nodes
        self.outbox = Outbox()
        self.inbox = Inbox()
        self.renewal = Renewal()
        self.cluster: str | None = None
        """The `cluster_id` that all known seqs belong to."""
        self.newest_seen = NewestSeen()
        self.restores = 0
        """Counts how often the cluster was restored or has gone back in time. Seqs hold while this stays the same."""
        self.is_limited = False
        """The node of the open session reaches no majority of its cluster."""
        self.old_node_error: Disconnected | None = None
        """It is set once the session has stopped because its node is older than version 1.5."""
        self._backoff = Backoff(random)
        self._actions: list[Action] = []
        self._phase: Literal["idle", "authorizing", "dialing", "online", "waiting"] = "idle"
        self._online_since = 0.0
        self._until = math.inf
        """When the phase is over: the next attempt is due, or an answer is missing."""
        self._liveness = Liveness()
        self._refused_tokens = 0
        self._told_to_wait = 0.0
        self._kept: dict[str, Frame] = {}
        """What a node has to know as long as the session lasts, so it is said in each session."""
        self._kept_due: dict[str, float] = {}
        """When to say it again if a node could not take it."""

    @property
    def wake_at(self) -> float:
        silent_at = self._liveness.due_at(self.outbox.waiting_since)
        if self._phase != "online":
            return min(self._until, silent_at if self._phase == "dialing" else math.inf)
        times = silent_at, self.inbox.due_at, self.outbox.release_at, self._answer_due_at
        return min(*times, self.renewal.due_at, *self._kept_due.values())

    @property
    def _answer_due_at(self) -> float:
        return self.outbox.answer_due_at + self._liveness.slack

    def act(self, now: float) -> list[Action]:
        """What to do now."""
        self._actions += map(Deliver, self.outbox.take_failed(now))
        if self._phase == "online":
            self._write_due(now)
        actions, self._actions = self._actions, []
        return actions

    # Connecting

    def start(self) -> None:
        if self._phase == "idle":
            self._authorize(refused=False)

    def stop(self, status: Status = "idle") -> None:
        if self._phase == "online":
            self._acknowledge(math.inf)
        if self._phase in ("online", "dialing"):
            self._actions.append(HangUp())
        self._disconnected(0)
        self._end(status)

    def authorized(self, now: float) -> None:
        """There is a token."""
        if self._phase == "authorizing":
            self._phase = "dialing"
            self._until = now + WELCOME_WITHIN
            self._liveness.dialled(self._backoff.failures, now)
            if self._backoff.failures == 0:
                self.nodes.follow_requests()
            self._actions.append(Dial(self.nodes.current))

    def signed_out(self) -> None:
        """There is no token."""
        if self._phase == "authorizing":
            self._end("signed_out")

    def failed(self, retry_after: float, now: float) -> None:
        """Whether there is a token is unknown at the moment."""
        if self._phase == "authorizing":
            self._wait(self._backoff.next(retry_after), now)

    def renewed(self, token: str | None, now: float) -> None:
        """The answer to `Renew`: another token, with which the session continues, or none so far."""
        if token is None:
            self.renewal.failed(now)
        else:
            self.renewal.frame_id = new_id()
            self.tell({"op": "token", "id": self.renewal.frame_id, "token": token})

    def closed(self, code: int | None, now: float) -> None:
        """The socket is closed; without a code, the network failed."""
        if self._phase not in ("dialing", "online"):
            return
        if self._phase == "online" and now >= self._online_since + LASTING_AFTER:
            self._backoff.succeeded()
            self._refused_tokens = 0
        told_to_wait, self._told_to_wait = self._told_to_wait, 0.0
        is_explained = self.outbox.suspect_of_closing(code)
        is_explained |= code == 4409 and self._liveness.may_have_replaced_itself()
        self._disconnected(now)
        match None if is_explained else code:
            case 4401 if self._refused_tokens < MAX_REFUSED_TOKENS:
                self._refused_tokens += 1
                self._authorize(refused=True)
            case 4403 if told_to_wait:
                # A refusal that names a delay will pass, as that of a paused token does.
                self._wait(self._backoff.next(told_to_wait), now)
            case 4401 | 4403:
                self._end("signed_out")
            case 4409:
                self._end("replaced")
            case 1002 | 1003 | 1007 | 1009 | 4400 | 4429:
                self._wait(self._backoff.between(LATER, LATER * 4), now)
            case _:
                self._wait(self._backoff.next(told_to_wait), now)

    def _authorize(self, refused: bool) -> None:
        self._phase = "authorizing"
        self._until = math.inf
        self._actions += [Report("connecting"), Authorize(refused)]

    def _disconnected(self, now: float) -> None:
        if self._liveness.reset(now):
            self._actions.append(DropSpare())
        self.is_limited = False
        self.inbox.disconnected()
        self.outbox.disconnected()
        self._kept_due.clear()
        self.renewal = Renewal()

    def _wait(self, delay: float, now: float) -> None:
        self.nodes.next()
        self._phase = "waiting"
        self._until = now + delay
        self._actions.append(Report("offline", self._until))

    def _end(self, status: Status) -> None:
        self._phase = "idle"
        self._until = math.inf
        self._refused_tokens = 0
        self._actions.append(Report(status))

    def _hang_up(self, now: float) -> None:
        if self._phase == "dialing":
            self._liveness.dial_abandoned(now)
        self._actions.append(HangUp())
        self.closed(None, now)

    # Time

    def wake(self, now: float) -> None:
        """`wake_at` is reached."""
        if now < self.wake_at:
            return
        if self._phase == "waiting":
            self._authorize(refused=False)
        elif self._phase == "dialing" and now >= self._until:
            self._hang_up(now)
        else:
            match "hang_up" if now >= self._answer_due_at else self._liveness.step(self.outbox.waiting_since, now):
                case "ping":
                    self.tell({"op": "ping"})
                case "dial_spare":
                    self._actions.append(DialSpare(self.nodes.after(self._liveness.spares)))
                case "drop_spare":
                    self._actions.append(DropSpare())
                case "hang_up":
                    self._liveness.left(now)
                    self._hang_up(now)

    def spare_failed(self, now: float) -> None:
        self._liveness.spare_failed(now)

    def spare_welcomed(self, welcome: Frame, now: float) -> None:
        """The application sees the same statuses as after any lost connection."""
        self.nodes.next(self._liveness.spares)
        self._liveness.moved(now)
        self._disconnected(now)
        self._actions += [UseSpare(), Report("offline", now), Report("connecting")]
        self._welcomed(welcome, now)

    # Frames

    def perform(self, operation: Frame) -> None:
        """To be written, and kept until it is answered."""
        self.outbox.add(operation)

    def stored(self, conversation: str, seq: int) -> None:
        """Everything that was delivered in the conversation up to `seq` is safe."""
        self.inbox.stored(conversation, seq)

    def fetched(self, response: object) -> None:
        """Takes an HTTP response. Before a `welcome`, its messages could hide that the cluster went back in time."""
        if self._phase == "online":
            self.newest_seen.note(response)

    def tell(self, frame: Frame) -> None:
        """To be written now or never. A frame that would end the session is refused here, as a node would."""
        if self._phase != "online":
            return
        try:
            sendable = repaired(frame)
            check_size(sendable, self.outbox.max_frame)
        except RoostError as error:
            self._actions.append(Deliver({"op": "error", "code": error.code, "detail": error.detail}))
        else:
            self._actions.append(Write(sendable))

    def keep_telling(self, key: str, frame: Frame) -> None:
        """To be written now and in each later session, until there is another frame for the same key."""
        self._kept_due.pop(key, None)
        self._kept[key] = frame
        self.tell(frame)

    def received(self, frame: Frame, now: float) -> None:
        if self._phase not in ("dialing", "online"):
            return
        if self._liveness.heard(now):
            self._actions.append(DropSpare())
        if "n" in frame:
            self.outbox.delivered_at = now
        self.newest_seen.note(frame)
        match frame.get("op"):
            case "welcome":
                self._welcomed(frame, now)
            case "pong":
                self._liveness.ponged()
            case "token_expiring":
                self.renewal = Renewal(ends_at=now + frame.get("expires_in_ms", 0) / 1_000, due_at=now)
            case "message" | "changed":
                is_new = self.inbox.receive(frame)
                if is_new:
                    self.outbox.follow(frame)
                self._actions.append(Deliver(frame, again=not is_new))
            case "updated":
                self.inbox.receive_copy(frame["n"], frame["message"]["conversation_id"])
                self._actions.append(Deliver(frame))
            case "reload" if "n" in frame:
                self.inbox.receive_copy(frame["n"], frame["conversation_id"])
                self._actions.append(Deliver(frame))
            case "error" if self._phase == "dialing":
                self._told_to_wait = frame.get("retry_after_ms", 0) / 1_000
            case "error" if "seq" in frame and "id" not in frame:
                self._actions.append(Deliver(frame))
            case "error" if frame.get("id", "") == self.renewal.frame_id:
                self.renewal.failed(now)
            case "error" if is_slow_mode(frame):
                self.outbox.slow_down(frame.get("id", ""), now + frame.get("retry_after_ms", 0) / 1_000)
                self._actions.append(Deliver(frame))
            case "error" if frame.get("retryable") and self._will_pass(frame, now):
                pass
            case "error" if "id" not in frame and not frame.get("retryable") and self.outbox.suspect(frame, now):
                pass
            case op:
                if op == "accepted":
                    self._liveness.answered()
                if op == "accepted" and "conversation_id" in frame and "seq" in frame:
                    self.inbox.note(frame["conversation_id"], frame["seq"])
                if op in ("accepted", "error") and "id" in frame:
                    self.outbox.remove(frame["id"])
                self._actions.append(Deliver(frame))

    def _welcomed(self, welcome: Frame, now: float) -> None:
        # Nodes of version 1.5 and later always name this feature. None of them can be in a cluster with this node.
        if "notices" not in welcome.get("features", []):
            self.old_node_error = Disconnected(*NODE_TOO_OLD)
            self.stop()
            return
        self._phase = "online"
        self._online_since = now
        self._liveness.heartbeat = max(1.0, welcome.get("heartbeat", 30))
        self.nodes.learn(welcome.get("nodes", []))
        self.nodes.try_last(welcome.get("node_url", ""))
        self.nodes.prefer(self.nodes.current)
        self.is_limited = welcome.get("limited") is True
        if welcome.get("rewound") is True or (self.cluster and welcome.get("cluster_id") != self.cluster):
            self._restored()
        self.cluster = welcome.get("cluster_id")
        self.inbox.window = welcome.get("window", self.inbox.window)
        self._actions += [Report("online"), Deliver(welcome)]
        self.outbox.connected(welcome.get("max_frame", MAX_FRAME))
        for frame in self._kept.values():
            self.tell(frame)

    def _restored(self) -> None:
        """The cluster was restored or has gone back in time, so known seqs may now belong to other messages."""
        self.restores += 1
        self.newest_seen = NewestSeen()
        self.inbox = Inbox()
        self._actions.append(Deliver({"op": "restored"}))
        for id in self.outbox.changes:
            self.outbox.remove(id)
            detail = "the cluster was restored from a backup"
            self._actions.append(Deliver({"op": "error", "id": id, "code": "unknown_message", "detail": detail}))
        self.outbox.drop_seqs()

    def _will_pass(self, error: Frame, now: float) -> bool:
        """Whether the refused frame is kept here and will be written again. Then nobody else needs to know."""
        id = error.get("id", "")
        delay = error["retry_after_ms"] / 1_000 if "retry_after_ms" in error else self._backoff.between(0.05, 0.5)
        for key, frame in self._kept.items():
            if id and frame.get("id") == id:
                self._kept_due[key] = now + delay
                return True
        return self.outbox.postpone(id, now + delay)

    def _write_due(self, now: float) -> None:
        self._actions += map(Write, self.outbox.take(now))
        if self.renewal.take(now):
            self._actions.append(Renew())
        for key in [key for key, due in self._kept_due.items() if now >= due]:
            self.keep_telling(key, self._kept[key])
        self._acknowledge(now)

    def _acknowledge(self, now: float) -> None:
        n = self.inbox.acknowledge(now)
        if n is not None:
            self.tell({"op": "ack", "n": n})
