"""The methods of AMQP that kombu calls."""

import math
import os
import threading
import uuid
from collections.abc import Callable, Mapping
from time import monotonic
from typing import TYPE_CHECKING, Any

from amqp.exceptions import NotFound
from amqp.protocol import queue_declare_ok_t
from kombu.exceptions import ChannelError
from kombu.message import Message
from kombu.transport import base

from ._broker import Broker
from ._consumers import Consumer, Consumers, Delivered
from ._envelope import Envelope
from ._readers import JobReader, Reader, TemporaryReader
from ._temporary import TemporaryQueue
from ._topics import Binding

if TYPE_CHECKING:
    from .transport import Transport

EXCHANGE_KINDS = frozenset(("direct", "topic", "fanout"))

# The longest wait of `basic_get` for a message that the daemon has counted. Another consumer may have taken it.
_GET_S = 2.0


class Channel(base.StdChannel):
    """Options of AMQP that have no meaning here, such as `nowait`, are accepted and ignored."""

    def __init__(self, transport: Transport, channel_id: int) -> None:
        self.connection: Transport | None = transport
        self.channel_id = channel_id
        self.consumers = Consumers(transport.wake)
        self._transport = transport
        self._pid = os.getpid()

    @property
    def _broker(self) -> Broker:
        return self._transport.broker

    def exchange_declare(self, exchange: str, type: str = "direct", passive: bool = False, **_: object) -> None:
        """An exchange is only a part of topics, so it always exists."""
        if type not in EXCHANGE_KINDS:
            raise ChannelError(f"the exchange {exchange} has the type {type!r}; use direct, topic or fanout")
        if not passive:
            self._broker.exchange_kinds[exchange] = type

    def exchange_delete(self, exchange: str, **_: object) -> None:
        for binding in self._broker.bindings.all():
            if exchange and binding.exchange == exchange:
                self._broker.bindings.remove(binding)

    def prepare_queue_arguments(self, arguments: dict[str, Any] | None, **options: object) -> dict[str, Any]:
        times_s = {"x-expires": options.get("expires"), "x-message-ttl": options.get("message_ttl")}
        stated = {name: value * 1000 for name, value in times_s.items() if isinstance(value, int | float)}
        return {**(arguments or {}), **stated}

    def queue_declare(
        self,
        queue: str = "",
        passive: bool = False,
        exclusive: bool = False,
        auto_delete: bool = False,
        arguments: Mapping[str, Any] | None = None,
        **_: object,
    ) -> queue_declare_ok_t:
        broker, arguments = self._broker, arguments or {}
        queue = queue or f"amq.gen-{uuid.uuid4()}"
        if passive:
            return self._describe(queue)
        if not (exclusive or auto_delete or "x-expires" in arguments):
            backlog = broker.declare_durable(queue)
            return queue_declare_ok_t(queue, backlog.waiting, backlog.workers)
        temporary = broker.declare_temporary(queue)
        temporary.owner = self._transport if exclusive else None
        temporary.is_auto_delete = auto_delete
        temporary.expires_s = arguments.get("x-expires", math.inf) / 1000
        temporary.message_ttl_s = arguments.get("x-message-ttl", math.inf) / 1000
        return queue_declare_ok_t(queue, temporary.size(), temporary.consumers)

    def queue_bind(self, queue: str, exchange: str = "", routing_key: str = "", **_: object) -> None:
        binding = Binding(queue, exchange, self._broker.exchange_kinds.get(exchange, "direct"), routing_key or "")
        if (temporary := self._declared(queue)) is not None:
            temporary.bind(binding)
        else:
            self._broker.bindings.add(binding)

    def queue_unbind(self, queue: str, exchange: str = "", routing_key: str = "", **_: object) -> None:
        if (temporary := self._broker.temporary(queue)) is not None:
            temporary.unbind(exchange, routing_key or "")
        else:
            self._broker.bindings.remove(Binding(queue, exchange, "direct", routing_key or ""))

    def queue_purge(self, queue: str, **_: object) -> int:
        if (temporary := self._broker.temporary(queue)) is not None:
            return temporary.purge()
        backlog = self._broker.backlog(queue, purges=True)
        return backlog.waiting + backlog.delayed

    def queue_delete(self, queue: str, if_unused: bool = False, if_empty: bool = False, **_: object) -> None:
        """The group of a durable queue stays, without jobs to do and without publishers."""
        broker = self._broker
        if (temporary := broker.temporary(queue)) is not None:
            if not ((if_unused and temporary.consumers) or (if_empty and temporary.size())):
                broker.delete_temporary(temporary)
            return
        backlog = broker.backlog(queue)
        if not ((if_unused and backlog.workers) or (if_empty and backlog.waiting + backlog.delayed)):
            for binding in broker.bindings.all():
                if binding.queue == queue:
                    broker.bindings.remove(binding)
            broker.backlog(queue, purges=True)

    def after_reply_message_received(self, queue: str) -> None:
        if (temporary := self._broker.temporary(queue)) is not None:
            self._broker.delete_temporary(temporary)

    def prepare_message(
        self,
        body: bytes | str,
        priority: int | None = None,
        content_type: str | None = None,
        content_encoding: str | None = None,
        headers: dict[str, Any] | None = None,
        properties: dict[str, Any] | None = None,
    ) -> Envelope:
        # Kombu changes the properties after this call, so they are not copied.
        properties = {} if properties is None else properties
        properties["priority"] = priority
        encoded = body.encode() if isinstance(body, str) else body
        return Envelope(encoded, content_type, content_encoding, headers or {}, properties)

    def basic_publish(self, message: Envelope, exchange: str = "", routing_key: str = "", **_: object) -> None:
        message.exchange, message.routing_key = exchange or "", routing_key or ""
        self._broker.publish(message)

    def basic_qos(self, prefetch_size: int = 0, prefetch_count: int = 0, apply_global: bool = False) -> None:
        self.consumers.set_prefetch(prefetch_count)

    def basic_consume(
        self, queue: str, no_ack: bool, callback: Callable[[Message], object], consumer_tag: str = "", **_: object
    ) -> str:
        broker, wake = self._broker, self._transport.listen()
        reader: Reader
        if (temporary := self._declared(queue)) is None:
            reader = JobReader(broker, queue, self._transport.lease_s, wake)
        else:
            if not no_ack:
                temporary.set_working(True)
            reader = TemporaryReader(broker, temporary, wake)
        consumer_tag = consumer_tag or str(uuid.uuid4())
        self.consumers.add(consumer_tag, Consumer(reader, bool(no_ack), lambda each: callback(self._message(each))))
        return consumer_tag

    def basic_cancel(self, consumer_tag: str) -> None:
        if self._pid == os.getpid():
            self.consumers.cancel(consumer_tag)

    def basic_get(self, queue: str, no_ack: bool = False, **_: object) -> Message | None:
        broker, ready = self._broker, threading.Event()
        deadline = 0.0
        reader: Reader
        if (temporary := self._declared(queue)) is not None:
            reader = TemporaryReader(broker, temporary, None)
        elif (backlog := broker.estimate(queue)).waiting or backlog.is_partial:
            reader = JobReader(broker, queue, self._transport.lease_s, ready.set)
            deadline = monotonic() + _GET_S
        else:
            return None
        consumer = Consumer(reader, bool(no_ack))
        try:
            while (delivered := self.consumers.take(consumer)) is None and ready.wait(deadline - monotonic()):
                ready.clear()
        finally:
            self.consumers.retire(consumer)
        return None if delivered is None else self._message(delivered)

    def basic_ack(self, delivery_tag: int, multiple: bool = False) -> None:
        for tag in self.consumers.unsettled_tags() if multiple else [delivery_tag]:
            if tag <= delivery_tag:
                self.consumers.settle(tag, lambda reader, message: reader.acknowledge(message))

    def basic_reject(self, delivery_tag: int, requeue: bool = False) -> None:
        if requeue:
            self.consumers.settle(delivery_tag, lambda reader, message: reader.requeue(message))
        else:
            reason = "the consumer has rejected the message; its log has the reason"
            self.consumers.settle(delivery_tag, lambda reader, message: reader.discard(message, reason))

    def basic_recover(self, requeue: bool = False) -> None:
        for tag in self.consumers.unsettled_tags():
            self.basic_reject(tag, requeue=True)

    def close(self) -> None:
        self.connection = None
        self._transport.close_channel(self)
        # After a fork, the subscriptions are those of the parent.
        if self._pid == os.getpid():
            self.consumers.close()

    def _declared(self, queue: str) -> TemporaryQueue | None:
        """Returns None for a durable queue. A temporary queue that has ended must not be taken for one."""
        temporary = self._broker.temporary(queue)
        if temporary is None and not self._broker.bindings.has_queue(queue):
            raise NotFound(f"NOT_FOUND - there is no queue {queue!r}; declare it first")
        return temporary

    def _describe(self, queue: str) -> queue_declare_ok_t:
        if (temporary := self._declared(queue)) is not None:
            return queue_declare_ok_t(queue, temporary.size(), temporary.consumers)
        backlog = self._broker.backlog(queue)
        return queue_declare_ok_t(queue, backlog.waiting, backlog.workers)

    def _message(self, delivered: Delivered) -> Message:
        envelope = delivered.envelope
        return Message(
            # The stubs of kombu allow only texts for these two.
            body=envelope.body,  # type: ignore[arg-type]
            delivery_tag=delivered.tag,  # type: ignore[arg-type]
            content_type=envelope.content_type,
            content_encoding=envelope.content_encoding,
            delivery_info={
                "exchange": envelope.exchange,
                "routing_key": envelope.routing_key,
                "redelivered": delivered.is_redelivered,
            },
            properties=envelope.properties,
            headers=envelope.headers,
            channel=self,
        )
