"""The results and the progress that a worker sends about tracked jobs."""

import json
import math
from collections import OrderedDict
from collections.abc import Iterator

from . import _checks as checks
from .generated import sidecar_pb2 as pb

PROGRESS_INTERVAL_S = 0.1

_MAX_RESULT_BYTES = 65_536
_MAX_PROGRESS_BYTES = 1024
_MAX_TYPE_CHARACTERS = 256
# Half of what the daemon takes in a request.
_REQUEST_BYTES = 512 * 1024
# An upper bound for the tags, lengths and ids of one result.
_FRAME_BYTES = 40

_REMEMBERED_IDS = 16_384
_REMEMBERED_BYTES = 16 * 1024 * 1024


def is_tracked(raw: pb.Message) -> bool:
    return "nexusd-keep-ms" in raw.headers and "nexusd-tracked-by" in raw.headers


def encode_result(value: object, content_type: str) -> pb.JobOutput:
    checks.text("the content type of the result", content_type)
    if len(content_type) > _MAX_TYPE_CHARACTERS:
        raise ValueError(f"the content type has {len(content_type)} characters; the limit is {_MAX_TYPE_CHARACTERS}")
    payload = checks.payload("the result", value)
    if len(payload) > _MAX_RESULT_BYTES:
        raise ValueError(
            f"the result has {len(payload)} bytes; the limit is {_MAX_RESULT_BYTES};"
            " store it elsewhere, and return its address"
        )
    return pb.JobOutput(payload=payload, content_type=content_type)


def encode_progress(value: object) -> pb.JobOutput:
    if isinstance(value, str | bytes | bytearray | memoryview):
        output = pb.JobOutput(payload=checks.payload("the progress", value))
    else:
        output = pb.JobOutput(payload=json.dumps(value, allow_nan=False).encode(), content_type="application/json")
    if len(output.payload) > _MAX_PROGRESS_BYTES:
        raise ValueError(f"it has {len(output.payload)} bytes; the limit is {_MAX_PROGRESS_BYTES}; send less")
    return output


def acknowledgements(results: list[tuple[int, pb.JobOutput]]) -> Iterator[pb.AckRequest]:
    """Returns requests that each acknowledge some deliveries, and have the results of just these."""
    request, size = pb.AckRequest(), 0
    for delivery_id, result in results:
        if size >= _REQUEST_BYTES:
            yield request
            request, size = pb.AckRequest(), 0
        request.delivery_ids.append(delivery_id)
        request.results.add(delivery_id=delivery_id, payload=result.payload, content_type=result.content_type)
        size += result.ByteSize() + _FRAME_BYTES
    if size:
        yield request


class Progress:
    """The latest progress of one delivery."""

    latest: pb.JobOutput | None = None
    sent_at = -math.inf
    is_scheduled = False
    has_warned = False


class Acknowledged:
    """The last acknowledged messages. One that comes again is acknowledged with its result, and starts no handler."""

    def __init__(self) -> None:
        self.ids: OrderedDict[str, None] = OrderedDict()
        self._results: OrderedDict[str, pb.JobOutput] = OrderedDict()
        self._bytes = 0

    def add(self, message_id: str, result: pb.JobOutput | None) -> None:
        self.ids[message_id] = None
        if result is not None and message_id not in self._results:
            self._results[message_id] = result
            self._bytes += len(result.payload)
            # A job whose result is forgotten has to run again.
            while self._bytes > _REMEMBERED_BYTES:
                self._forget(next(iter(self._results)))
        if len(self.ids) > _REMEMBERED_IDS:
            self._forget(next(iter(self.ids)))

    def result_of(self, message_id: str) -> pb.JobOutput | None:
        return self._results.get(message_id)

    def _forget(self, message_id: str) -> None:
        del self.ids[message_id]
        if self._results and (result := self._results.pop(message_id, None)) is not None:
            self._bytes -= len(result.payload)
