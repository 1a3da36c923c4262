"""Notices a node that has fallen silent. See rule 2.5 of docs/internals/sdk-behaviour.md. Times are seconds."""

import math
from typing import Literal

WELCOME_WITHIN = 10.0
PING_AFTER = 1.5
"""How long an operation may be unanswered before a ping follows it."""
LEAST_PATIENCE, MOST_PATIENCE = 1.5, 10.0
PONG_WITHIN, URGENT_PONG_WITHIN = 20.0, 5.0
"""A connection is given up so long after a ping. The shorter time is for one whose heartbeat is overdue."""
CALM_AFTER = 15.0
"""A second move within this time suggests that the line is slow, rather than the nodes."""
LEAST_SLACK, MOST_SLACK, SLACK_LASTS = 15.0, 120.0, 60.0
"""The extra time for a long frame. It ends if no connection has been left for `SLACK_LASTS` beyond that time."""
MAX_FAILURES = 4
"""After more failures in a row, a dial gets no spare, because that would only add load."""

Step = Literal["ping", "dial_spare", "drop_spare", "hang_up"]


class Liveness:
    """Decides when a silent connection is pinged, when a spare one is dialled beside it, and when it is given up."""

    def __init__(self) -> None:
        self.has_spare = False
        self.spares = 0
        """How many spares were dialled since the connection fell silent."""
        self.slack = 0.0
        """When one connection after another falls silent, a long frame is probably in the way, and gets this time."""
        self.heartbeat: float | None = None
        """None until the welcome."""
        self._heard_at = 0.0
        self._pinged_at: float | None = None
        self._hang_up_at = math.inf
        self._patience = LEAST_PATIENCE
        """How long a ping may be unanswered before a spare is dialled. It grows on a slow line."""
        self._spare_due_at = math.inf
        """When the next spare is dialled, or the present one is dropped."""
        self._moved_at = self._left_at = -math.inf
        self._departures = 0
        """How many silent connections were left since the last answer."""
        self._proof_due_at = math.inf
        """The pong of a ping written from this time on proves that no abandoned dial has replaced the session."""
        self._unanswered_pings = 0
        self._pongs_until_proof = 0
        """How many pongs are still to come up to that proof, or 0 if its ping is not written yet."""

    def left(self, now: float) -> None:
        """The connection is given up for its silence."""
        if self.heartbeat is None:
            return
        self._departures, self._left_at = self._departures + 1, now
        if self._departures > 1:
            self.slack = min(max(2 * self.slack, LEAST_SLACK), MOST_SLACK)

    def answered(self) -> None:
        """The node has answered a ping or an operation."""
        self._departures = 0

    def dialled(self, failures: int, now: float) -> None:
        """A dial counts like an operation and the ping after it."""
        self.heartbeat = None
        self._unanswered_pings = self._pongs_until_proof = 0
        self._pinged_at = now + PING_AFTER
        self._spare_due_at = math.inf if failures > MAX_FAILURES else self._pinged_at + self._patience

    def heard(self, now: float) -> bool:
        """Returns whether a spare must be dropped."""
        if self._pinged_at is not None:
            self._set_patience(max(self._patience / 2, 2 * (now - self._pinged_at)))
        self._heard_at = now
        return self.reset(now)

    def reset(self, now: float) -> bool:
        """The connection has ended, or has answered. Returns whether a spare must be dropped."""
        had_spare, self.has_spare = self.has_spare, False
        if had_spare:
            self.dial_abandoned(now)
        self.spares, self._pinged_at = 0, None
        self._hang_up_at = self._spare_due_at = math.inf
        return had_spare

    def moved(self, now: float) -> None:
        """The spare has taken the connection's place."""
        if now < self._moved_at + CALM_AFTER:
            self._set_patience(2 * self._patience)
        if self.heartbeat is None:
            self.dial_abandoned(now)
        self._unanswered_pings = self._pongs_until_proof = 0
        self._moved_at = self._heard_at = now
        self.left(now)
        self.has_spare = False
        self.reset(now)

    def dial_abandoned(self, now: float) -> None:
        self._proof_due_at, self._pongs_until_proof = now + WELCOME_WITHIN, 0

    def ponged(self) -> None:
        self.answered()
        if self._pongs_until_proof == 1:
            self._proof_due_at = math.inf
        self._unanswered_pings = max(0, self._unanswered_pings - 1)
        self._pongs_until_proof = max(0, self._pongs_until_proof - 1)

    def spare_failed(self, now: float) -> None:
        self.dial_abandoned(now)
        self.has_spare = False
        self._spare_due_at = math.inf if self.heartbeat is None else now + 0.125 * 2**self.spares

    def may_have_replaced_itself(self) -> bool:
        """Whether a dial that this client has given up may have replaced its session.

        Only a round trip rules that out, because a process that is slow or has stood still reads old frames late.
        """
        return self.has_spare or self._proof_due_at < math.inf

    def due_at(self, waiting_since: float) -> float:
        """`waiting_since` is when the oldest unanswered operation was written."""
        if self._pinged_at is not None or self.heartbeat is None:
            return min(self._hang_up_at, self._spare_due_at)
        if self._heard_at >= self._proof_due_at and self._pongs_until_proof == 0:
            return self._heard_at
        return min(self._heard_at + self.heartbeat, max(waiting_since, self._heard_at) + PING_AFTER)

    def step(self, waiting_since: float, now: float) -> Step | None:
        if now < self.due_at(waiting_since):
            return None
        if now >= self._hang_up_at:
            return "hang_up"
        if self._pinged_at is None:
            is_overdue = now >= self._heard_at + (self.heartbeat or 0)
            if now > self._left_at + self.slack + SLACK_LASTS:
                self.slack, self._departures = 0.0, 0
            self._hang_up_at = now + (URGENT_PONG_WITHIN if is_overdue else PONG_WITHIN) + self.slack
            self._pinged_at, self._spare_due_at = now, now + self._patience + self.slack
            self._unanswered_pings += 1
            if now >= self._proof_due_at and self._pongs_until_proof == 0:
                self._pongs_until_proof = self._unanswered_pings
            return "ping"
        if self.has_spare:
            self.spare_failed(now)
            return "drop_spare"
        self.has_spare = True
        self.spares += 1
        self._spare_due_at = now + min(WELCOME_WITHIN, self._patience * 2**self.spares)
        return "dial_spare"

    def _set_patience(self, wanted: float) -> None:
        self._patience = min(max(wanted, LEAST_PATIENCE), MOST_PATIENCE)
