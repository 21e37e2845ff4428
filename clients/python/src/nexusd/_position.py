"""The point from which a subscription is resumed."""

from collections import deque
from collections.abc import Sequence

from .generated import sidecar_pb2 as pb

_RECENT_MESSAGES = 4096


class Position:
    """The last position that a daemon has sent, and the highest number of each source since then."""

    def __init__(self) -> None:
        self.token = ""
        self._by_source: dict[str, int] = {}
        self._recent: deque[str] = deque(maxlen=_RECENT_MESSAGES)
        self._before_resume: frozenset[str] = frozenset()

    def move_to(self, token: str) -> None:
        self.token = token
        self._by_source.clear()

    def begin(self, token: str) -> None:
        self.move_to(token)
        self._before_resume = frozenset(self._recent)

    def is_repeated(self, message: pb.Message) -> bool:
        return message.message_id in self._before_resume

    def pass_messages(self, messages: Sequence[pb.Message]) -> None:
        self._recent.extend([message.message_id for message in messages])
        if self.token:
            highest = self._by_source
            for message in messages:
                source, sequence = message.source_node_id, message.source_sequence
                if sequence > highest.get(source, 0):
                    highest[source] = sequence

    def pass_retained(self, message: pb.Message) -> None:
        self._recent.append(message.message_id)

    def resume_request(self, subscription_id: str, options: pb.SubscribeRequest) -> pb.ResumeSubscribeRequest:
        request = pb.ResumeSubscribeRequest(
            subscription_id=subscription_id,
            topics=options.topics,
            options=options,
            position=self.token,
            last_sequence_per_source=self._by_source,
        )
        request.options.await_interest_ms = 0
        return request
