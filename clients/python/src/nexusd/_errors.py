"""The reasons for which calls fail. Wrong arguments raise TypeError or ValueError instead."""

import copy


class NexusdError(Exception):
    """A call has failed."""


class RefusedError(NexusdError):
    """The daemon has refused the call. The text names the rule."""

    # Whether the cause is the size of a message, a rate, or a lack of room.
    _is_over_limit = False


class DeniedError(RefusedError):
    """The daemon does not accept the credentials, or its access rules do not allow the call."""


class UnavailableError(NexusdError):
    """No daemon took the call in time. A message was not sent."""


class TemporaryRefusalError(RefusedError, UnavailableError):
    """The daemon cannot take the message now, such as a job with too few copies. Repeating the call is safe."""


class UnconfirmedError(NexusdError):
    """The message was sent, and no answer came, or a node or a disk has failed. It may or may not be published."""


class OutboxFullError(NexusdError):
    """Too many messages wait for an answer. This one was not sent."""


class ClosedError(NexusdError):
    """The client or the subscription is closed. A message was not sent."""


class NoRespondersError(NexusdError):
    """Nobody receives requests on the topic."""


class ResponderFailedError(NexusdError):
    """The responder has raised an exception, or its reply was refused."""


class NoReplyError(NexusdError, TimeoutError):
    """The request was sent, and no reply came in time."""


class JobNotFoundError(NexusdError, LookupError):
    """No tracked job of this principal has the id, or its outcome has expired."""


def fresh(error: NexusdError) -> NexusdError:
    """Returns a copy to raise. A stored exception would collect the frames, and so the payloads, of all its callers."""
    return copy.copy(error)
