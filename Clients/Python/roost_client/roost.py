"""The public interface: `connect` and the client that it gives."""

import asyncio
import logging
import math
import random
import time
from collections.abc import AsyncGenerator, AsyncIterable, AsyncIterator
from contextlib import asynccontextmanager, closing
from dataclasses import asdict, replace
from itertools import dropwhile, groupby
from pathlib import Path
from typing import Any, Unpack

import aiohttp

from .account import Account
from .actions import Status
from .api import Api
from .buttons import Buttons
from .cluster_time import Bookmark, Clock, Start
from .connection import Connection
from .conversation_news import ConversationNews
from .conversations import Conversations
from .copies import Copies
from .deliveries import Deliveries, Delivery
from .emoji import distinct
from .endings import Endings
from .errors import Closed, Replaced, RoostError, SignedOut
from .events import Change, ConversationChanged, Event, Growing, Restored, StatusChanged, UserChanged, signal_of
from .extras import Extras as Extras
from .extras import with_extras
from .files import Files
from .frames import Frame, Json, repaired
from .growing import GrowingTexts
from .history import PAGE, History
from .http_calls import Http, new_client
from .ids import answer_id, new_id
from .invites import Invites
from .newest_seen import NewestSeen
from .nodes import Nodes
from .operations import Operations
from .outbox import Outbox, is_slow_mode, without_seqs
from .people import People
from .previews import preview_of
from .read_marks import ReadMarks
from .records import Conversation, Message, Preview, tombstone
from .scheduled import Scheduled
from .second_factor import Enroll, GetCode, SecondStep
from .session import Session
from .sign_in import Function, GetToken, Password, SignIn
from .store import Store
from .streams import Streams
from .threads import Threads

log = logging.getLogger("roost_client")

UNANSWERABLE = {"id_reused", "not_member", "not_allowed", "rejected", "unknown_conversation"}
UNHEARD_KEPT = 30 * 86_400
"""The seconds for which a message waits for a program that has no store, and connects without asking for messages."""


def _uptime() -> float:
    """Seconds of a clock that nobody sets. Where the system has one, it counts on while the machine sleeps."""
    return time.clock_gettime(time.CLOCK_BOOTTIME) if hasattr(time, "CLOCK_BOOTTIME") else time.monotonic()


@asynccontextmanager
async def connect(
    *nodes: str,
    username: str | None = None,
    password: str | None = None,
    register: bool = False,
    invite: str | None = None,
    code: str | GetCode | None = None,
    enroll: Enroll | None = None,
    get_token: GetToken | None = None,
    store: str | Path | None = None,
    device: str | None = None,
    start: Start = "now",
    lean: bool = False,
    backlog: int | None = None,
) -> AsyncIterator["Roost"]:
    """Connects, and stays connected for as long as the `async with` block runs.

    The block begins at once, also without a network. The first call that needs the account waits for the sign-in.

    - `nodes`: addresses such as `http://localhost:8001`. One is enough, several are safer; the client learns the rest.
    - `username` and `password`; with `register`, the account is created if it does not exist.
    - `invite`: a sign-up code, which `register` needs while registration is closed.
    - `code`: for an account with a second factor, a one-time code, or a function that returns one when it is needed.
    - `enroll`: a function that confirms an `Enrollment`, if the team requires a second factor and the account has none.
    - `get_token`: instead of a password, a function that returns an access token, or None if there is no valid one.
      A call that takes more than 30 s is cancelled, and repeated.
    - `store`: a file that remembers what was handled and what is still to be sent. It belongs to one user, and is
      emptied when a node says that their account is disabled or deleted, or that the device was removed.
    - `device`: which client of the user this is. By default it is chosen once and kept in the store. A program without
      a store is named after its file. Either way, each run gets what was sent since the run before.
    - `start`: whether a new device gets what is sent from `now` on, or `all` that the user can read.
    - `lean`: in lists and events, a named group has only the user among its `members`, and `Receipts` of a group come
      only while it has the `focus`, or its last message is the user's.
    - `backlog`: the most messages and changes that are replayed after connecting. A conversation with more gets `Reload`.
    """
    if backlog is not None and (type(backlog) is not int or backlog < 0):
        raise ValueError("backlog must be a whole number of events, 0 or more")
    with closing(Store(store)) as memory:
        if get_token is not None:
            source: Function | Password = Function(get_token, memory)
        elif username is not None and password is not None:
            source = Password(username, password, register, memory, invite, SecondStep(code, enroll))
        else:
            raise TypeError("connect needs a username with a password, or get_token")
        async with new_client() as client:
            known = Nodes(nodes, random.random)
            http = Http(known, client)
            roost = Roost(known, client, http, SignIn(source, memory, http, device), memory, start, lean, backlog)
            try:
                yield roost
            finally:
                roost._give_up_unheard()
                await roost._connection.close()


class Roost:
    """A connected client. `connect` makes it."""

    def __init__(
        self,
        nodes: Nodes,
        client: aiohttp.ClientSession,
        http: Http,
        sign_in: SignIn,
        store: Store,
        start: Start,
        lean: bool = False,
        backlog: int | None = None,
    ) -> None:
        session = Session(nodes, random.random)
        self.api = Api(http, sign_in, lambda conversation, seq: session.inbox.note(conversation, seq), self._fetched)
        self.account = Account(self.api, sign_in)
        self.files = Files(self.api, http)
        self.history = History(self.api)
        self._deliveries = Deliveries(self._handled)
        self._copies = Copies(
            self.history, self._deliveries, lambda: self._clock.at(_uptime()), lambda: session.inbox.is_crowded
        )
        self.conversations = Conversations(self.api, self._copies.clear, self.stream, lean)
        self.invites = Invites(self.api, nodes.home, self.stream)
        self.people = People(self.api)
        self.scheduled = Scheduled(self.api)
        self.threads = Threads(self.api, store, lambda reply: self._mark(reply, reply.thread))
        self.status: Status = "idle"
        self._sign_in = sign_in
        self._store = store
        self._clock = Clock()
        self._endings = Endings(store, self._copies)
        self._news = ConversationNews()
        self._growing = GrowingTexts()
        self._marks = ReadMarks(store)
        since, newest = (float(text) if (text := store.get(name)) else None for name in ("since", "newest"))
        self._bookmark = Bookmark(start, is_known=store.get("cluster") is not None, since=since, newest=newest)
        self._watched: list[str] = []
        self._refused: list[str] = []
        self._connection = Connection(
            session, client, sign_in, self._bookmark, self._received, self._status_changed, self.now
        )
        self._connection.is_lean, self._connection.backlog = lean, backlog
        self._operations = Operations(store, self._connection)
        self._streams = Streams(self._connection, lambda message, fields: self._change(message, "edit", **fields))
        session.cluster = store.get("cluster")
        session.newest_seen = NewestSeen(store.get("seen") or "")
        for conversation, seq in store.handled:
            session.stored(conversation, seq)
        sign_in.on_end = self._account_ended
        sign_in.on_revoked = self._token_revoked
        self._operations.resume()
        session.start()
        self._connection.act()

    @property
    def user_id(self) -> str:
        """The user's own id; empty before the first connection."""
        return self._sign_in.user_id

    @property
    def limited(self) -> bool:
        """It is online, but its node reaches no majority of the cluster, and no other is better. Messages may wait."""
        return self._connection.session.is_limited

    @property
    def error(self) -> RoostError | None:
        """Why it is not online, if a node has said so: `sign_on_required` lasts until the user signs on again."""
        if self.status in ("offline", "connecting"):
            return self._connection.pause
        return self._connection.session.old_node_error

    def now(self) -> float:
        """The cluster's time, to compare with `expires_at` and `muted_until`. This machine's until a node has told."""
        told = self._clock.at(_uptime())
        return told if math.isfinite(told) else time.time()

    async def badge(self) -> int:
        """Loads the list, and adds up the `badge` of the conversations that are neither muted nor archived."""
        level = (await self.account.me()).notify
        chats = {each.id: each async for each in self.conversations.all() if not each.archived}
        return sum(each.badge(level) for each in chats.values() if (each.muted_until or 0) <= self.now())

    # Receiving

    async def messages(self) -> AsyncGenerator[Message, None]:
        """New messages of other users, for as long as this client is connected.

        A message counts as handled when the loop asks for the next one. If the program ends before that, it gets the
        message again. Run several such loops at once to handle several conversations at the same time: each
        conversation keeps its order. A streamed message comes when it has ended, with its whole text.
        """
        self._listen()
        while True:
            delivery = await self._deliveries.take()
            with self._deliveries.handling(delivery):
                event, is_end = await self._endings.event_of(delivery)
                if isinstance(event, Message) and (is_end or not delivery.again) and self._is_news(event):
                    yield event
                if is_end:
                    self._endings.handled(delivery)

    async def events(self) -> AsyncGenerator[Event, None]:
        """Everything that happens, own messages from other devices included.

        Messages and changes are handled as in `messages`. A message may come again with other content: keep the newer
        one. All other events are told once, and only while there is a connection.
        """
        self._listen()
        while True:
            event = await self._deliveries.take_any()
            if isinstance(event, Delivery):
                with self._deliveries.handling(event):
                    for message in self._endings.cut_off(event, self.user_id):
                        yield message
                    told, is_end = await self._endings.event_of(event)
                    if told and not await self._endings.is_outdated(told):
                        yield told
                    if is_end:
                        self._endings.handled(event)
            elif isinstance(event, ConversationChanged):
                conversation = await self._whole(event.conversation)
                if conversation and (not event.conversation.revision or self._news.hands_over(conversation)):
                    yield ConversationChanged(conversation.of_client(self.stream))
            elif not isinstance(event, UserChanged) or await self._is_no_repetition(event):
                yield event

    def _listen(self) -> None:
        if self._sign_in.program:
            self._sign_in.program.is_listening = True

    def _give_up_unheard(self) -> None:
        """A program that only sends acknowledges old messages, or its device would hold back retention for ever."""
        if self._sign_in.program and not self._sign_in.program.is_listening:
            for event in self._deliveries.unhandled:
                if event.sent_at < self.now() - UNHEARD_KEPT:
                    self._connection.session.stored(event.conversation_id, event.seq)
            self._connection.act()

    async def _is_no_repetition(self, event: UserChanged) -> bool:
        """The user's own profile also comes after changes that it does not show, so a node is asked about those."""
        if event.user.user_id != self.user_id:
            return True
        try:
            me, settings, blocks = await asyncio.gather(*map(self.api.get, ("/me", "/settings", "/blocks")))
        except RoostError:
            return True
        return self._news.is_account_news((event, me, settings, sorted(user["user_id"] for user in blocks)))

    async def _whole(self, told: Conversation) -> Conversation | None:
        """A frame about counts has no members, and the last message may have changed while the frame waited."""
        if self._news.is_overtaken(told):
            return None
        if not told.members or self._news.came_late(told):
            copy = await self._deliveries.patiently(lambda: self.conversations.get(told.id))
            return None if copy and told.revision and not self._news.fetched(copy) else copy
        last = told.last_message
        return replace(told, last_message=last and await self._copies.latest(told.id, last.seq))

    def _is_news(self, message: Message) -> bool:
        return not message.deleted and message.sender_id != self.user_id

    # Sending

    async def send(self, conversation_id: str, content: Json, **extras: Unpack[Extras]) -> Message:
        """Returns when the message is safe in the cluster. It is sent again for as long as that takes."""
        return await self._send(new_id(), conversation_id, content, extras)

    async def stream(
        self, conversation_id: str, pieces: AsyncIterable[str], *, stoppable: bool = True, **extras: Unpack[Extras]
    ) -> Message:
        """Sends a text that readers see growing. Returns when the whole of it is safe in the cluster.

        If `pieces` raises, or the text gets `too_large`, the message ends as `interrupted` and this raises. If a reader
        asks to stop, `pieces` is cancelled and the message ends with the text so far, unless `stoppable` is False.
        """
        begun = await self._send(new_id(), conversation_id, "", extras, streaming=True)
        return await self._streams.write(begun, pieces, stoppable, is_shown=True)

    async def answer(
        self, message: Message, content: Json | AsyncIterable[str], *, part: int = 0, **extras: Unpack[Extras]
    ) -> Message | None:
        """Answers a message once, however often this is called for it: after a crash, or by two programs at once.

        To give several answers to one message, number them with `part`. To quote the message, pass its `seq` as
        `reply_to`. Returns None if the message was already answered with another content, or if the user can no longer
        write there.

        A message in a thread is answered in that thread, unless you pass `thread=None`. With `thread=message.seq`, a
        message of the main line is answered in a thread too.

        An async iterator is streamed. If an earlier run has not finished that answer, this one replaces its text.
        """
        id = answer_id(message.conversation_id, message.seq, part)
        if message.thread and extras.get("thread", message.seq) == message.seq:
            extras["thread"] = message.thread
        if await self._copies.is_lost(message):
            id, extras["thread"] = answer_id(message.id, message.seq, part), None
            extras.pop("reply_to", None)
        try:
            if isinstance(content, AsyncIterable):
                return await self._stream_once(id, message.conversation_id, content, extras)
            return await self._send(id, message.conversation_id, content, extras)
        except RoostError as error:
            was_deleted = error.code == "unknown_message" and isinstance(content, AsyncIterable)
            if error.code not in UNANSWERABLE and not was_deleted:
                raise
            # A bot that may not write would otherwise be silent for no visible reason.
            level = logging.WARNING if error.code in ("not_allowed", "rejected") else logging.INFO
            log.log(level, "no other answer to message %s: %s", message.id, error)
            return None

    async def _stream_once(
        self, id: str, conversation_id: str, pieces: AsyncIterable[str], extras: Extras
    ) -> Message | None:
        path = f"/conversations/{conversation_id}/messages"
        newest = await self._deliveries.patiently(lambda: self.api.get(path, size=PAGE)) or []
        earlier = next((Message.of(each) for each in newest if each["id"] == id), None)
        if earlier and not (earlier.streaming or earlier.interrupted):
            return None
        begun = earlier or await self._send(id, conversation_id, "", extras, streaming=True)
        # Readers have the beginning of the earlier text, which these pieces would not continue.
        return await self._streams.write(begun, pieces, stoppable=True, is_shown=earlier is None)

    async def dialogue(self, message: Message, size: int = 20) -> list[Any]:
        """This message after up to `size` earlier ones, as the `messages` of a chat completion.

        The user's own texts have the role `assistant`. Many models insist that `user` begins and that the two take
        turns, so texts in a row are joined. A reply has its root and its thread before it, and any other message has
        the main line.
        """
        path = f"/conversations/{message.conversation_id}/messages"
        line: dict[str, str | int] = {"thread": message.thread} if message.thread else {"main": "true"}
        past = await self.api.get(path, before=message.seq, size=size, **line) if size else []
        if message.thread and size:
            past = [*past[: size - 1], *await self.api.get(path, seqs=message.thread)]
        texts = (each for each in [*map(Message.of, reversed(past)), message] if each.text)
        said = dropwhile(lambda each: each.sender_id == self.user_id, texts)
        runs = groupby(said, lambda each: "assistant" if each.sender_id == self.user_id else "user")
        return [{"role": role, "content": "\n".join(each.text or "" for each in run)} for role, run in runs]

    async def forward(self, message: Message, conversation_id: str) -> Message:
        """Sends its content, files, preview and poll options, marked as `forwarded`. No file is uploaded again."""
        if message.deleted:
            raise RoostError("unknown_message", "a deleted message cannot be forwarded")
        extras: Extras = {"type": message.type, "forwarded": True, "preview": message.preview}
        if message.attachments:
            extras["attachments"] = message.attachments
        if message.poll:
            extras["poll"] = message.poll
        return await self._send(new_id(), conversation_id, message.content, extras)

    async def preview(self, url: str) -> Preview | None:
        """The preview of a link, to send with a message. None if the page gives none, or the cluster makes none."""
        return await preview_of(self.api, url)

    def slowed_until(self, conversation_id: str) -> float | None:
        """When the next message goes, by `now`, while slow mode holds back those to this conversation."""
        until = self._connection.session.outbox.slowed.get(conversation_id)
        return None if until is None else self.now() + until - asyncio.get_running_loop().time()

    async def _send(self, id: str, conversation_id: str, content: Json, extras: Extras, **flags: bool) -> Message:
        fields = repaired(with_extras({"type": "text", "content": content}, extras) | flags)
        restores = self._connection.session.restores
        accepted = await self._operations.perform("send", id, conversation_id, fields)
        if restores != self._connection.session.restores:
            fields = without_seqs(fields | {"id": id})
        if "ttl" in extras:
            fields["expires_at"] = accepted["sent_at"] + extras["ttl"]
        sent = Message.of({**fields, **accepted, "sender_id": self.user_id})
        if sent.thread is None:
            self._news.read(conversation_id, sent.seq)
        # The node finds the root of a reply and the site of a preview, and `accepted` has neither.
        needs_copy = (sent.thread or extras.get("preview")) and not sent.streaming
        return await self._copy_after(sent, accepted) if needs_copy else sent

    async def edit(
        self, message: Message, content: Json, *, type: str | None = None, mentions: list[str] | None = None
    ) -> Message:
        """`mentions` replaces those of the message: `[]` removes them, None keeps them.

        Without `type`, Markdown stays `markdown`, and anything else becomes `text`.
        """
        type = type or ("markdown" if message.type == "markdown" else "text")
        extras = {} if mentions is None else {"mentions": mentions}
        return await self._change(message, "edit", type=type, content=content, **extras)

    async def delete(self, message: Message) -> Message:
        """For everybody, and for good."""
        return await self._change(message, "delete")

    async def delete_for_me(self, message: Message) -> None:
        """On all of the user's devices. The other members keep the message."""
        path = f"/conversations/{message.conversation_id}/messages/{message.seq}"
        await self.api.call("DELETE", path, query={"for": "me"})
        self._copies.hide(message.conversation_id, message.seq)

    async def react(self, message: Message, *emoji: str) -> Message:
        """Replaces all of the user's reactions to the message."""
        return await self._change(message, "react", emoji=distinct(emoji))

    async def pin(self, message: Message, pinned: bool = True) -> Message:
        return await self._change(message, "pin", pinned=pinned)

    async def vote(self, message: Message, *options: int) -> Message:
        """Replaces the user's whole choice in a poll with these indexes. Without any, it takes the vote back.

        It fails with `not_allowed` if the poll's question is no longer that of `message`.
        """
        return await self._change(message, "vote", options=sorted(set(options)), question=message.text)

    async def close_poll(self, message: Message) -> Message:
        """The poll's sender, the conversation's owner and its admins may close it."""
        return await self._change(message, "close_poll")

    async def press(self, message: Message, button: str) -> Message:
        """It fails with `not_allowed` if somebody was first, it is for others, or the message has been edited since."""
        return await self._change(message, "press", button=button, revision=message.revision or message.seq)

    async def set_buttons(self, message: Message, buttons: Buttons | None) -> Message:
        """Replaces or removes the buttons of the user's own message."""
        return await self._keep_text(message, buttons=buttons and buttons.frame())

    async def set_preview(self, message: Message, preview: Preview | None) -> Message:
        """Adds or removes the preview of the user's own message, which does not count as edited."""
        return await self._keep_text(message, preview=preview and asdict(preview))

    async def _keep_text(self, message: Message, **extras: object) -> Message:
        return await self._change(message, "edit", type=message.type, content=message.content, **extras)

    async def _change(self, message: Message, op: str, **fields: Any) -> Message:
        if await self._copies.is_lost(message):
            raise RoostError("unknown_message", "the cluster was restored from a backup")
        target = repaired({"seq": message.seq, **fields})
        accepted = await self._operations.perform(op, new_id(), message.conversation_id, target)
        return await self._copy_after(message, accepted)

    async def _copy_after(self, message: Message, accepted: Frame) -> Message:
        """The message as a node gives it once it has accepted this operation."""
        self._copies.expect(message.conversation_id, message.seq, accepted["seq"])
        copy = await self._copies.latest(message.conversation_id, message.seq)
        return copy or replace(tombstone(message), hidden=True)

    # Signals: told now or never, without an answer

    def mark_read(self, message: Message, *, threads: bool | None = None) -> None:
        """The user has read the main line up to this message, and with `threads` all threads as well.

        A program that never uses `roost.threads` has its replies among the messages. So unless you pass `threads`, it
        reads the threads too when it marks a reply that is not in the main line.

        The mark stays before an answer that is still being written, and catches up when that is marked too.
        """
        if threads is None:
            threads = not (message.in_main or self.threads.are_used)
        self._mark(message, None, **({"threads": True} if threads else {}))

    def _mark(self, message: Message, thread: int | None, **flags: bool) -> None:
        async def unless_lost() -> None:
            if not await self._copies.is_lost(message):
                self._tell_mark(message, thread, **flags)

        if self._copies.may_be_lost(message):
            self._connection.start(unless_lost())
        else:
            self._tell_mark(message, thread, **flags)

    def _tell_mark(self, message: Message, thread: int | None, **flags: bool) -> None:
        if seq := self._marks.after(message, self.user_id, self.now(), thread, **flags):
            if not thread:
                self._news.read(message.conversation_id, seq)
            line = {"thread": thread} if thread else flags
            self._tell({"op": "read", "conversation_id": message.conversation_id, "seq": seq, **line})

    def typing(self, conversation_id: str, on: bool = True) -> None:
        """Repeat it every 4 s while the user is typing."""
        self._tell({"op": "typing", "conversation_id": conversation_id, "on": on})

    def stop(self, message: Message | Growing) -> None:
        """Asks the sender of a streamed message to end it."""
        self._tell({"op": "stop", "conversation_id": message.conversation_id, "seq": message.seq})

    def focus(self, conversation_id: str | None) -> None:
        """Which conversation is on screen. For those with more than 100 members, only this one gets `Receipts`."""
        self._news.focused(conversation_id or "")
        self._keep_telling("focus", {"op": "focus", "conversation_id": conversation_id})

    def watch(self, *user_ids: str) -> None:
        """Tells in `events` when these users come and go, instead of those named before."""
        self._watched = list(user_ids)
        self._keep_telling("subscribe", {"op": "subscribe", "id": new_id(), "presence": self._watched})

    def _keep_telling(self, key: str, frame: Frame) -> None:
        self._connection.session.keep_telling(key, frame)
        self._connection.act()

    def _tell(self, frame: Frame) -> None:
        self._connection.session.tell(frame)
        self._connection.act()

    # What the connection tells

    def _received(self, frame: Frame, again: bool) -> None:
        self._clock.received(frame, _uptime())
        self._bookmark.received(frame)
        if frame["op"] == "restored":
            # This comes first. If the process ends in between, the stored `seen` leads to the same news again.
            self._store.forget_handled()
        self._keep_newest_seen()
        self._copies.received(frame)
        if growing := self._growing.received(frame):
            self._deliveries.add_signal(growing)
        if frame["op"] in ("welcome", "restored", "resend", "stop", "changed"):
            self._streams.received(frame)
        match frame["op"]:
            case "error" if "seq" in frame and "id" not in frame:
                self._streams.received(frame)
            case "message":
                self._copies.add(message := Message.of(frame))
                self._deliveries.add(message, again)
                if frame["sender_id"] in self._refused:
                    # Who has written may be watched.
                    self._refused = []
                    asyncio.get_running_loop().call_soon(self.watch, *self._watched)
            case "changed":
                self._deliveries.add(change := Change.of(frame), again)
                self._news.changed(change, self.user_id)
            case "error" if is_slow_mode(frame):
                log.info("a message waits: %s", frame["detail"])
            case "accepted" | "error":
                self._operations.answered(frame)
                self._keep_bookmark()
            case "restored":
                self._operations.restored()
                self._store.save()
                self._deliveries.forget()
                self._marks.seen.clear()
                self._news.restored()
                self._deliveries.add_signal(Restored())
            case "welcome":
                self._keep_bookmark()
                self._store.set("cluster", frame.get("cluster_id", ""))
            case "caught_up":
                self._keep_bookmark()
            case "subscribed":
                self._refused = frame.get("refused", [])
            case _:
                signal = signal_of(frame)
                if signal and self._news.is_news(signal, self.user_id):
                    self._deliveries.add_signal(signal)

    def _fetched(self, response: object) -> None:
        self._connection.session.fetched(response)
        self._keep_newest_seen()

    def _keep_newest_seen(self) -> None:
        self._store.set_later("seen", self._connection.session.newest_seen.text)

    def _handled(self, event: Message | Change) -> None:
        self._store.handle(event.conversation_id, event.seq)
        self._keep_bookmark()
        self._store.save()
        self._connection.session.stored(event.conversation_id, event.seq)
        self._connection.act()

    def _keep_bookmark(self) -> None:
        self._bookmark.advance(min((each.sent_at for each in self._deliveries.unhandled), default=math.inf))
        if self._bookmark.since is not None:
            self._store.set("since", str(self._bookmark.since))

    def _account_ended(self, why: SignedOut) -> None:
        self._connection.sign_out(why)
        self._connection.session.outbox = Outbox()
        self._connection.session.newest_seen = NewestSeen()
        self._copies.forget_all()
        self._growing = GrowingTexts()
        self._store.forget_all()

    def _token_revoked(self) -> None:
        self._growing = GrowingTexts()
        self._store.forget_texts()

    def _status_changed(self, status: Status, why: SignedOut | None) -> None:
        self.status = status
        log.info("%s", status)
        self._deliveries.add_signal(StatusChanged(status))
        if status in ("signed_out", "replaced", "idle"):
            stopped = self._connection.session.old_node_error or Closed()
            reason = {"signed_out": why or SignedOut(), "replaced": Replaced()}.get(status, stopped)
            self._deliveries.end(reason)
            self._operations.end(reason)
            self._streams.end(reason)
