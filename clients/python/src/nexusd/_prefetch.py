"""The number of deliveries that handlers will start soon."""

_SAMPLES = 32
_AHEAD_S = 0.02
_MAX_MESSAGES = 255
_MAX_BYTES = 512 * 1024


class Prefetch:
    """Judges by the last handlers. It is 0 until enough of them were measured."""

    def __init__(self) -> None:
        self.restart_at(0)

    def restart_at(self, messages: int) -> None:
        self.messages = messages
        self._samples = 0
        self._total_s = 1e-9
        self._total_bytes = 1

    def measure(self, duration_s: float, size: int, concurrency: int) -> None:
        """Notes a finished handler. The number changes only by a factor of 2 or more, so that few changes are sent."""
        self._samples += 1
        self._total_s += duration_s
        self._total_bytes += size
        if self._samples == _SAMPLES:
            by_time = _AHEAD_S * _SAMPLES * concurrency / self._total_s
            wanted = int(min(_MAX_MESSAGES, by_time, _MAX_BYTES * _SAMPLES / self._total_bytes))
            self.restart_at(self.messages if self.messages / 2 < wanted < self.messages * 2 else wanted)
