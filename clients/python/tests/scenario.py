"""The common part of the two scenario programs. clients/go/internal/application defines their commands."""

import contextlib
import os
import signal
import time
from collections.abc import Iterator, Mapping
from datetime import datetime, timedelta, timezone

import nexusd

PUBLISH_INTERVAL_S = 0.005


class BaseRole:
    def __init__(self, name: str, words: list[str]) -> None:
        self.name = name
        self.options = dict(word.split("=", 1) for word in words)
        self.topic = self.options["topic"]
        self.job_text = self.options.get("text", "0,sleep,0").replace(",", " ")
        self.after = self.options.get("after", "")
        self.limit = self._number("limit")
        self.count = self._number("count") or 1
        self.job_id = self.options.get("job", "")
        self.may_proceed = False
        self.is_closing = False
        self._has_postponed = False
        self._fault_end: float | None = None

    def print(self, event: str, value: object) -> None:
        os.write(1, f"{self.name} {event} {value}\n".encode())

    def subscribe_options(self) -> nexusd.SubscribeOptions:
        limit_ms, allowed_ms = self._number("limit"), self._number("allows")
        return {
            "group": self.options.get("group"),
            "durable": self.options.get("durable"),
            "acknowledge": "ack" in self.options,
            "concurrency": self._number("concurrency"),
            "max_in_flight": self._number("window"),
            "ack_timeout": limit_ms and limit_ms / 1000,
            "time_limit": allowed_ms and allowed_ms / 1000,
            "auto_extend": 600 if "extends" in self.options else None,
            "max_deliveries": self._number("deliveries"),
            "dead_letter_topic": self.options.get("dead"),
            "send_errors": False if "discreet" in self.options else None,
            "await_interest": None if "hasty" in self.options else 60,
            "on_event": self._on_event,
        }

    def job_options(self) -> nexusd.PublishOptions:
        delay_ms, due_ms = self._number("delay"), self._number("due")
        return {
            "await_delivery": 60 if "awaits" in self.options else None,
            "require_job": "required" in self.options,
            "delay": timedelta(milliseconds=delay_ms) if delay_ms else None,
            "deliver_at": datetime.fromtimestamp(due_ms / 1000, timezone(timedelta(hours=2))) if due_ms else None,
            "dedup_id": self.options.get("id"),
            "order_key": self.options.get("key"),
        }

    def on_job(self, receipt: nexusd.Receipt) -> None:
        self.print("duplicate" if receipt.duplicate else "accepted", receipt.message_id)
        missed = " ".join(receipt.missed_groups)
        self.print("outcome", f"missed {missed}" if missed else f"copies {receipt.copies}")

    def on_failed_job(self, error: nexusd.NexusdError) -> None:
        is_temporary = isinstance(error, nexusd.RefusedError) and isinstance(error, nexusd.UnavailableError)
        self.print("outcome", f"TEMPORARY {error}" if is_temporary else repr(error))

    def on_message(self, message: nexusd.Message) -> None:
        self.print("got", f"{message.text()} {time.time_ns() // 1_000_000}")
        message.ack()

    def on_value(self, value: nexusd.Message | None) -> None:
        self.print("value", value.text() if value else "none")
        self.print("holder", value and value.holder)

    def on_change(self, change: nexusd.Change) -> None:
        self.print("change", f"{change.kind} {change.topic} {change.value.text() if change.value else ''}".strip())

    def print_entries(self, values: Mapping[str, nexusd.Message]) -> None:
        for topic, value in values.items():
            self.print("entry", f"{topic} {value.text()}")

    def on_failed_request(self, error: nexusd.NexusdError) -> None:
        names = {nexusd.NoRespondersError: "NO_RESPONDERS", nexusd.ResponderFailedError: "RESPONDER_FAILED"}
        names[nexusd.DeniedError] = "DENIED"
        self.print("reply", f"{names.get(type(error), repr(error))} {error}")

    def begin_job(self, message: nexusd.Message) -> tuple[str, float]:
        """Does all but the sleep of a job, and returns its id and that time."""
        job, action, milliseconds = message.text().split()
        time_s = int(milliseconds) / 1000
        self.print("started", job)
        if message.deadline and not message.is_abandoned:
            self.print("deadline", round(message.deadline.timestamp() * 1000))
        match action:
            case "crash":
                os.kill(os.getpid(), signal.SIGKILL)
            case "throw" | "fail":
                self._fault_end = self._fault_end or time.monotonic() + time_s
                if action == "throw" or time.monotonic() < self._fault_end:
                    raise RuntimeError("a fault")
                return job, 0
            case "rant":
                raise RuntimeError("\ud800" + "€" * 2000)
            case "hang":
                # It blocks an event loop, as a computation does.
                time.sleep(time_s if message.delivery_count == 1 else 0)
                return job, 0
            case "postpone":
                if self._has_postponed:
                    self.print("attempt", message.delivery_count)
                else:
                    self._has_postponed = True
                    message.postpone(time_s)
                return job, 0
            case "json":
                message.json()
            case "extend":
                message.extend(300)
        return job, time_s

    def end_job(self, message: nexusd.Message, job: str) -> None:
        if message.outcome != "postponed":
            self.print("stopped" if " stop " in message.text() else "done", job)

    def delay_s(self) -> float | None:
        delay_ms = self._number("delay")
        return delay_ms and delay_ms / 1000

    def begin_tracked(self, job: nexusd.Message) -> str:
        """Does the part of a tracked job that does not wait, and returns its action."""
        name, action, _ = job.text().split()
        self.print("started", name)
        if action == "throw":
            raise RuntimeError("a fault")
        if action == "gate":
            for step in range(1000):
                job.progress([step + 1])
            job.progress("x" * 1025)
            job.progress("x" * 1025)
        return action

    def end_tracked(self, job: nexusd.Message) -> object:
        name, action, size = job.text().split()
        result = "x" * int(size)
        if action == "ack":
            job.ack(result=result)
        self.print("done", name)
        return {"odd": object(), "ack": None}.get(action, result)

    def on_state(self, job: nexusd.JobState) -> None:
        progress = job.progress and f"{job.progress.text()} {job.progress.content_type}"
        parts = (job.state, job.stopping and "stopping", progress, job.result and str(len(job.result.payload)))
        self.print("state", " ".join(part for part in parts if part))

    def on_result(self, result: nexusd.JobOutput) -> None:
        self.print("result", result.text().count("x"))

    @contextlib.contextmanager
    def failing_as(self, event: str) -> Iterator[None]:
        try:
            yield
        except nexusd.JobFailedError as error:
            self.print(event, f"{error.state.state} {error.state.error}".strip())
        except nexusd.NexusdError as error:
            self.print(event, "NOT_FOUND" if isinstance(error, nexusd.JobNotFoundError) else error)

    def _on_event(self, event: nexusd.Event) -> None:
        if isinstance(event, nexusd.Gap) and event.since and event.until:
            times = " ".join(str(round(each.timestamp() * 1000)) for each in (event.since, event.until))
            self.print("gap", f"{event.reason} {event.source_node} {times}")
        self.print("resumed" if isinstance(event, nexusd.Resumed) else "problem", event)

    def _number(self, option: str) -> int | None:
        return int(self.options[option]) if option in self.options else None
