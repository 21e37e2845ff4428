"""The tasks that run the handlers of a subscription of asyncio."""

import asyncio
import contextlib
import inspect
import signal
import sys
import traceback
from collections.abc import Callable
from concurrent.futures import Future
from time import monotonic
from types import CoroutineType

from . import _tracing
from ._consumer import Consumer, check_result, enter_trace
from ._delivery import Delivery
from ._errors import NexusdError
from ._message import Message
from ._waiting import run_async

_TURN_S = 0.01


class Turn:
    """The time for which a reader that always finds a message keeps the event loop."""

    def __init__(self) -> None:
        self.end = monotonic() + _TURN_S

    async def give_way(self) -> None:
        await asyncio.sleep(0)
        self.end = monotonic() + _TURN_S


class Workers:
    """A cancelled task is replaced, unless the application is ending. A task for each message would be slow."""

    def __init__(self, consumer: Consumer, handler: Callable[[Message], object], traces: bool) -> None:
        self._consumer = consumer
        self._handler = handler
        self._traces = traces
        self._loop = asyncio.get_running_loop()
        self._tasks: set[asyncio.Task[bool]] = set()
        # No handler knows this task, so it is cancelled only with all tasks of the loop, or by closing.
        self._life = self._loop.create_task(asyncio.Event().wait(), name="nexusd-workers")

    def start(self) -> None:
        self._consumer.expect_workers()
        self._consumer.on_overdue = lambda: self._soon(self._cancel_all)
        for _ in range(self._consumer.concurrency):
            self._add()

    def _add(self) -> None:
        task = self._loop.create_task(self._work(), name="nexusd-handler")
        self._tasks.add(task)
        # Also for a task that is cancelled before its first step.
        task.add_done_callback(self._on_done)

    def _on_done(self, task: asyncio.Task[bool]) -> None:
        self._tasks.discard(task)
        needs_successor = task.cancelled() or (task.exception() is None and task.result())
        if needs_successor and not self._is_ending():
            self._add()
        elif self._consumer.leave_worker():
            self._life.cancel()

    def _cancel_all(self) -> None:
        for task in (self._life, *self._tasks):
            task.cancel()

    def _soon(self, action: Callable[[], object]) -> None:
        # The loop may be closed.
        with contextlib.suppress(RuntimeError):
            self._loop.call_soon_threadsafe(action)

    async def _work(self) -> bool:
        """Returns whether another task has to take its place."""
        consumer, handler, traces = self._consumer, self._handler, self._traces
        consumer.enter_worker()
        inbox, is_acknowledged = consumer.inbox, consumer.is_acknowledged
        task = asyncio.current_task()
        is_cancelled = False

        def cancel(delivery: Delivery) -> None:
            nonlocal is_cancelled
            if delivery.is_held and task is not None:
                delivery.was_stopped = is_cancelled = True
                task.cancel()

        def stop(delivery: Delivery) -> None:
            self._soon(lambda: cancel(delivery))

        # A failure of the subscription was reported as the event Ended.
        with contextlib.suppress(NexusdError):
            turn = Turn()
            while message := inbox.poll() or await run_async(inbox.take()):
                if is_acknowledged:
                    consumer.hold(message, stop)
                leave_trace = enter_trace(message) if traces and _tracing.MODULE in sys.modules else None
                try:
                    result = handler(message)
                    if type(result) is CoroutineType or (result is not None and inspect.isawaitable(result)):
                        result = await result
                    if result is not None:
                        if is_acknowledged and isinstance(result, Future):
                            result = await asyncio.wrap_future(result)
                        check_result(result)
                except BaseException as error:
                    if _ends_the_program(error):
                        consumer.finish(message, None)
                        raise
                    if self._is_ending() and isinstance(error, asyncio.CancelledError):
                        consumer.finish(message, None)
                    else:
                        consumer.fail(message, error)
                    is_cancelled |= not isinstance(error, Exception)
                else:
                    if is_acknowledged:
                        consumer.complete(message, result)
                finally:
                    if leave_trace is not None:
                        leave_trace()
                # The next handler needs a task without a cancellation, which asyncio.timeout would take for its own.
                if is_cancelled:
                    return True
                if monotonic() > turn.end:
                    await turn.give_way()
        return False

    def _is_ending(self) -> bool:
        return self._life.done() or self._life.cancelling() > 0


def _ends_the_program(error: BaseException) -> bool:
    """Whether a signal or the end of the interpreter has raised it, and not the handler that it interrupts."""
    if isinstance(error, SystemExit):
        handlers = [getattr(signal.getsignal(number), "__code__", None) for number in signal.valid_signals()]
        return any(frame.f_code in handlers for frame, _ in traceback.walk_tb(error.__traceback__))
    if isinstance(error, GeneratorExit):
        return asyncio._get_running_loop() is None
    return isinstance(error, KeyboardInterrupt)
