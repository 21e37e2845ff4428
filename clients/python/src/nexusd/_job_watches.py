"""The one stream on which a client watches all its tracked jobs."""

import itertools
import logging
import random
from time import monotonic, sleep

from grpc import StatusCode

from ._connector import Connector
from ._errors import ClosedError, NexusdError, RefusedError
from ._job_state import LAST_STAGES
from ._link import CALL_ERRORS, OK, Link, Status
from ._sender import Sender
from ._steps import StepRunner
from ._waiting import Signal, new_lock, start_thread
from .generated import sidecar_pb2 as pb

log = logging.getLogger("nexusd")

_MAX_JOBS = 100_000
_IDS_PER_REQUEST = 4000
# The time for which a stream without jobs stays open for the next one.
_LINGER_S = 1.0
_FIRST_DELAY_S = 0.05
_MAX_DELAY_S = 2.0

# After an answer these may pass: a limit, or a renewed token.
_LATER = (StatusCode.RESOURCE_EXHAUSTED, StatusCode.ABORTED, StatusCode.UNAUTHENTICATED)


def refusal(status: Status) -> NexusdError:
    if status.code is StatusCode.UNIMPLEMENTED:
        return RefusedError("the daemon is too old for tracked jobs (UNIMPLEMENTED); upgrade it")
    return status.error()


class Watcher:
    """One reader of a job. It keeps only the latest state."""

    __slots__ = ("changed", "failure", "id", "is_unread", "latest")

    def __init__(self, job_id: str, changed: Signal) -> None:
        self.id = job_id
        self.changed = changed
        self.latest: pb.TrackedJob | None = None
        self.is_unread = False
        self.failure: NexusdError | None = None


class JobWatches:
    """Has a stream and a thread while any job is watched. Each new stream gets all ids again."""

    def __init__(self, connector: Connector) -> None:
        self.lock = new_lock()
        self._connector = connector
        self._timer = StepRunner(_LINGER_S)
        self._watchers: dict[str, set[Watcher]] = {}
        # The ids that the stream has yet to add (True) or to remove (False).
        self._unsent: dict[str, bool] = {}
        self._sender: Sender | None = None
        self._idle_since = 0.0
        self._is_timed = False
        self._is_running = self._is_answered = False
        self._delay_s = 0.0

    def add(self, job_id: str) -> Watcher:
        watcher = Watcher(job_id, Signal(self.lock))
        with self.lock:
            if len(self._watchers) >= _MAX_JOBS and job_id not in self._watchers:
                raise RefusedError(f"this client watches {_MAX_JOBS} jobs, which is the limit; end some watches first")
            self._watchers.setdefault(job_id, set()).add(watcher)
            # Also for a job that is watched already: the daemon then repeats its state.
            self._tell(job_id, True)
            if not self._is_running:
                start_thread("jobs", self._run)
                self._is_running, self._is_answered, self._delay_s = True, False, 0.0
        return watcher

    def remove(self, watcher: Watcher) -> None:
        with self.lock:
            if watcher in (watchers := self._watchers.get(watcher.id, set())):
                watchers.remove(watcher)
                if not watchers:
                    del self._watchers[watcher.id]
                    self._tell(watcher.id, False)

    def fail(self, reason: NexusdError) -> None:
        """Ends all watches."""
        with self.lock:
            failed, self._watchers = self._watchers, {}
            for watcher in itertools.chain.from_iterable(failed.values()):
                watcher.failure = reason
                watcher.changed.wake_all()
            self._note_idle()

    def _tell(self, job_id: str, is_added: bool) -> None:
        if (sender := self._sender) is not None:
            self._unsent[job_id] = is_added
            sender.write_now()
            self._note_idle()

    def _note_idle(self) -> None:
        if not self._watchers and self._sender is not None:
            self._idle_since = monotonic()
            if not self._is_timed:
                self._timer.submit(self._end_if_idle, _LINGER_S)
                self._is_timed = True

    def _end_if_idle(self) -> None:
        """The daemon ends the call after its last request, since no job is left."""
        with self.lock:
            self._is_timed = False
            if self._watchers or self._sender is None:
                return
            left_s = _LINGER_S if self._unsent else self._idle_since + _LINGER_S - monotonic()
            if left_s > 0:
                self._timer.submit(self._end_if_idle, left_s)
                self._is_timed = True
            else:
                self._sender.end()
                self._sender = None

    def _run(self) -> None:
        while True:
            try:
                self._follow()
            except NexusdError as error:
                self.fail(error)
            except Exception as error:
                log.exception("the watch of jobs has failed")
                self.fail(NexusdError(f"the watch has failed: {error!r}"))
            with self.lock:
                if not self._watchers:
                    self._is_running = False
                    return

    def _follow(self) -> None:
        """Reads one stream. Raises the reason unless another one may succeed."""
        if (link := self._connector.acquire(lambda: self._watchers)) is None:
            if self._connector.is_closed:
                raise ClosedError("the client is closed")
            return
        try:
            status = self._read(link)
        finally:
            link.release()
        if status.is_passing:
            self._connector.retire(link, status)
        elif status.code is not StatusCode.OK and not (self._is_answered and status.code in _LATER):
            raise refusal(status)
        sleep(random.uniform(self._delay_s / 2, self._delay_s))
        self._delay_s = min(_MAX_DELAY_S, max(_FIRST_DELAY_S, 2 * self._delay_s))

    def _read(self, link: Link) -> Status:
        stream = None
        with self.lock:
            sender = self._sender = Sender(self.lock, self._fill)
            self._unsent = dict.fromkeys(self._watchers, True)
            self._note_idle()
        try:
            stream = link.exchange("WatchJobs", sender)
            for number, encoded in enumerate(stream.read(self._on_states)):
                if number == 0:
                    self._connector.confirm(link)
                    self._is_answered, self._delay_s = True, 0.0
                self._on_states(encoded)
        except CALL_ERRORS as error:
            return Status.of(error)
        finally:
            with self.lock:
                self._sender = None
                sender.abandon()
            if stream is not None:
                stream.cancel()
        return OK

    def _fill(self, sender: Sender) -> None:
        if not (changes := self._unsent.copy()):
            return
        requests = []
        # Removals come first, so that the daemon never counts more jobs than the client.
        for batch in itertools.batched(sorted(changes, key=changes.__getitem__), _IDS_PER_REQUEST, strict=False):
            added = [job_id for job_id in batch if changes[job_id]]
            removed = [job_id for job_id in batch if not changes[job_id]]
            requests.append([pb.WatchJobsRequest(add=added, remove=removed).SerializeToString()])
        # Otherwise a signal handler has changed them meanwhile, and has written them.
        if sender is self._sender and changes == self._unsent:
            self._unsent = {}
            sender.queue += requests

    def _on_states(self, encoded: bytes) -> bool:
        response = pb.WatchJobsResponse.FromString(encoded)
        with self.lock:
            for job in response.jobs:
                is_last = job.state in LAST_STAGES
                if not is_last and job.id not in self._watchers:
                    # An addition has crossed the last state, so the daemon would keep the job and the stream.
                    self._tell(job.id, False)
                for watcher in list(self._watchers.pop(job.id, ()) if is_last else self._watchers.get(job.id, ())):
                    if job != watcher.latest:
                        watcher.latest, watcher.is_unread = job, True
                        watcher.changed.wake_all()
            self._note_idle()
        return True
