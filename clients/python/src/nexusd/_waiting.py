"""Waiting for other threads, in a thread or in a coroutine.

An operation that waits is written once, as a generator that yields each `Wait` and is sent whether the condition holds.
`run` executes it for the blocking client, and `run_async` for asyncio.

A signal handler can interrupt the main thread while that holds a lock of the client, and call the client. Its wait then
releases the lock. CPython runs such handlers only at calls and at the ends of loops, so what the application's thread
changes under a lock must be consistent at these points.
"""

import asyncio
import contextlib
import math
import threading
import weakref
from _thread import LockType
from collections.abc import Callable, Generator, Iterable
from time import monotonic
from typing import Any, NamedTuple

# Timeouts of the platform have a limit, so a longer wait is repeated.
_LONGEST_WAIT_S = 3600.0

# The wait after which the main thread checks whether it is a signal handler that holds up the client.
_FIRST_WAIT_S = 0.05

_locks: weakref.WeakKeyDictionary[Any, int] = weakref.WeakKeyDictionary()
_sleepers: set[LockType] = set()


def new_lock() -> threading.RLock:
    """Returns a lock that the application's thread may take."""
    return add_lock(threading.RLock(), rank=0)


def add_lock(lock: threading.RLock, rank: int) -> threading.RLock:
    """Notes a lock that the application's thread may take. Threads take locks in the order of their ranks."""
    _locks[lock] = rank
    return lock


def after_fork() -> None:
    _sleepers.clear()


def _sleep_without_locks(waiter: LockType, limit_s: float) -> None:
    held = [(lock, lock._release_save()) for lock in _all_locks() if lock._is_owned()]
    try:
        if held:
            # The interrupted code may have been about to wake one of them.
            _wake(_sleepers - {waiter})
        waiter.acquire(timeout=limit_s)
    finally:
        for lock, state in held:
            lock._acquire_restore(state)


def _all_locks() -> list[Any]:
    while True:
        # Another thread may add one meanwhile.
        with contextlib.suppress(RuntimeError):
            return [lock for lock, _ in sorted(_locks.items(), key=lambda item: item[1])]


class Signal:
    """A condition variable for threads and coroutines. Callers of `wake_one` and `wake_all` hold the lock.

    The conditions of a signal that `is_final` stay true, and are checked without the lock. Threads that wake together
    would otherwise queue for it.

    Nobody else knows the waiters that a method has taken, so it wakes them also if a signal handler raises an
    exception. Each has its own guard, because such a handler can run at the beginning of a shared function.
    """

    __slots__ = ("_is_final", "_lock", "_waiters")

    def __init__(self, lock: threading.RLock, is_final: bool = False) -> None:
        self._lock = lock
        self._is_final = is_final
        self._waiters: dict[LockType | asyncio.Future[None], None] = {}

    def wake_one(self) -> None:
        if self._waiters:
            taken: dict[LockType | asyncio.Future[None], None] = {}
            try:
                # One call of C code checks for a waiter, removes it and notes it. No signal handler or other thread
                # comes between these steps, as it could after a plain `popitem`.
                taken.update(map(dict.popitem, filter(None, [self._waiters])))
                _wake(taken)
            except BaseException:
                _wake(taken or [*self._waiters])
                raise

    @staticmethod
    def wake_together(signals: Iterable[Signal]) -> None:
        """As `wake_all` for each, and wakes an event loop only once."""
        waiters: list[LockType | asyncio.Future[None]] = []
        try:
            for signal in signals:
                waiters += signal._waiters
                signal._waiters = {}
            _wake(waiters)
        except BaseException:
            _wake(waiters)
            raise

    def wake_all(self) -> None:
        if self._waiters:
            waiters, self._waiters = self._waiters, {}
            try:
                _wake(waiters)
            except BaseException:
                _wake(waiters)
                raise

    def block(self, condition: Callable[[], object], deadline: float = math.inf) -> bool:
        """Returns whether the condition holds by the deadline, which is a time of `monotonic`."""
        is_main = threading.get_ident() == threading.main_thread().ident
        is_first = True
        while not (self._is_final and condition()):
            with self._lock:
                if condition():
                    return True
                if (left_s := deadline - monotonic()) <= 0:
                    return False
                waiter = threading.Lock()
                waiter.acquire()
                self._waiters[waiter] = None
                _sleepers.add(waiter)
                if not is_first and condition():
                    # A signal handler has released the lock since the check above.
                    _wake([waiter])
            is_interrupted = True
            try:
                if not is_main:
                    waiter.acquire(timeout=min(left_s, _LONGEST_WAIT_S))
                elif is_first:
                    is_first = waiter.acquire(timeout=min(left_s, _FIRST_WAIT_S))
                else:
                    _sleep_without_locks(waiter, min(left_s, _LONGEST_WAIT_S))
                    is_first = True
                is_interrupted = False
            finally:
                _sleepers.discard(waiter)
                self._leave(waiter, is_interrupted)
        return True

    async def suspend(self, condition: Callable[[], object], deadline: float) -> bool:
        """As `block`, in a coroutine."""
        loop = asyncio.get_running_loop()
        while not (self._is_final and condition()):
            with self._lock:
                if condition():
                    return True
                if (left_s := deadline - monotonic()) <= 0:
                    return False
                waiter: asyncio.Future[None] = loop.create_future()
                self._waiters[waiter] = None
            timer = None if left_s == math.inf else loop.call_later(left_s, _resolve, [waiter])
            is_interrupted = True
            try:
                await waiter
                is_interrupted = False
            finally:
                if timer is not None:
                    timer.cancel()
                self._leave(waiter, is_interrupted)
        return True

    def _leave(self, waiter: LockType | asyncio.Future[None], is_interrupted: bool) -> None:
        if not is_interrupted and waiter not in self._waiters:
            return
        with self._lock:
            if self._waiters.pop(waiter, True) and is_interrupted:
                # It was woken for something that it will not take.
                self.wake_one()


def _wake(waiters: Iterable[LockType | asyncio.Future[None]]) -> None:
    by_loop: dict[asyncio.AbstractEventLoop, list[asyncio.Future[None]]] = {}
    for waiter in waiters:
        if isinstance(waiter, asyncio.Future):
            by_loop.setdefault(waiter.get_loop(), []).append(waiter)
            continue
        try:
            waiter.release()
        except RuntimeError:
            # A signal handler has woken it already.
            continue
    for loop, futures in by_loop.items():
        # Outside of a task, this may be a signal handler that interrupts a sleeping loop.
        if loop is asyncio._get_running_loop() and asyncio.current_task() is not None:
            _resolve(futures)
            continue
        try:
            loop.call_soon_threadsafe(_resolve, futures)
        except RuntimeError:
            # The loop is closed.
            continue


def _resolve(futures: list[asyncio.Future[None]]) -> None:
    for future in futures:
        if not future.done():
            future.set_result(None)


class Wait(NamedTuple):
    signal: Signal
    condition: Callable[[], object]
    deadline: float = math.inf


type Steps[T] = Generator[Wait, bool, T]


def run[T](steps: Steps[T]) -> T:
    try:
        wait = next(steps)
        while True:
            wait = steps.send(wait.signal.block(wait.condition, wait.deadline))
    except StopIteration as end:
        result: T = end.value
        return result
    finally:
        steps.close()


async def run_async[T](steps: Steps[T]) -> T:
    try:
        wait = next(steps)
        while True:
            wait = steps.send(await wait.signal.suspend(wait.condition, wait.deadline))
    except StopIteration as end:
        result: T = end.value
        return result
    finally:
        steps.close()


class Latch:
    """Something that happens once."""

    def __init__(self) -> None:
        self._lock = new_lock()
        self._signal = Signal(self._lock)
        self.is_set = False

    def set(self) -> bool:
        """Returns whether this was the first call."""
        with self._lock:
            was_set, self.is_set = self.is_set, True
            self._signal.wake_all()
            return not was_set

    def wait(self, deadline: float = math.inf) -> Steps[bool]:
        return (yield Wait(self._signal, lambda: self.is_set, deadline))

    def sleep(self, seconds: float) -> bool:
        """Blocks for this time unless it is set. Returns whether it is."""
        return run(self.wait(monotonic() + seconds))


def start_thread(name: str, work: Callable[[], object]) -> None:
    threading.Thread(target=work, name=f"nexusd-{name}", daemon=True).start()


def start_closing(work: Callable[[], object]) -> None:
    """Closes on another thread, or on this one if the interpreter is ending and starts none."""
    try:
        start_thread("close", work)
    except RuntimeError:
        work()
