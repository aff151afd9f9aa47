"""The pipe to a broker's standard input. The broker stops when the last copy of the writing end is closed."""

import os
import sys
import threading

_lock = threading.Lock()
_open: set[Lifeline] = set()


class Lifeline:
    def __init__(self) -> None:
        # A test may fake the file system later, and the fake does not know the pipe.
        self._close = os.close
        with _lock:
            self.reading_end, self._writing_end = os.pipe()
            _open.add(self)

    def write(self, data: bytes) -> None:
        rest = memoryview(data)
        while rest:
            rest = rest[os.write(self._writing_end, rest) :]

    def close(self) -> None:
        with _lock:
            if self in _open:
                _open.remove(self)
                self._close(self._writing_end)


def _close_inherited() -> None:
    """A child of os.fork(), such as a multiprocessing worker, would otherwise keep its parent's brokers running."""
    _lock.release()
    for lifeline in list(_open):
        lifeline.close()


if sys.platform != "win32":
    os.register_at_fork(before=_lock.acquire, after_in_parent=_lock.release, after_in_child=_close_inherited)
