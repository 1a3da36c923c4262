"""Which `conversation` frames the application is told of."""

from .inbox import MAX_CONVERSATIONS
from .records import Conversation


class ConversationNews:
    """Passes over frames about counts, unless another device has read something or a watched count has changed."""

    def __init__(self) -> None:
        self._known: dict[str, tuple[int, object]] = {}
        """`read_seq`, and the pair of `thread_unread` and `scheduled`, by conversation."""

    def is_news(self, told: Conversation) -> bool:
        read_seq, watched = self._known.get(told.id, (0, None))
        self._keep(told.id, max(read_seq, told.read_seq), (told.thread_unread, told.scheduled))
        return bool(told.members) or told.read_seq > read_seq or (told.thread_unread, told.scheduled) != watched

    def read(self, id: str, seq: int) -> None:
        """This device has moved the read mark."""
        read_seq, watched = self._known.get(id, (0, None))
        self._keep(id, max(read_seq, seq), watched)

    def _keep(self, id: str, read_seq: int, watched: object) -> None:
        self._known[id] = read_seq, watched
        if len(self._known) > MAX_CONVERSATIONS:
            del self._known[next(iter(self._known))]
