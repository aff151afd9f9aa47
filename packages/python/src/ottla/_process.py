"""Runs `ottla --managed` as a child process, as docs/reference/launchers.md describes."""

import atexit
import contextlib
import json
import os
import subprocess
import sys
import threading
from collections import deque
from collections.abc import Iterator
from typing import IO, Any

from ._errors import StartError
from ._installation import broker_command, broker_environment, installed_launcher, not_executable
from ._lifeline import Lifeline

_PROTOCOL = 1
_LOG_LINES_KEPT = 1000
_LOG_LINES_SHOWN = 20
_STOP_TIMEOUT_SECONDS = 30
_DRAIN_TIMEOUT_SECONDS = 5
_POLL_INTERVAL_SECONDS = 0.005

# With its own process group, the broker survives Ctrl-C in a debugger, and still serves while fixtures are torn down.
if sys.platform == "win32":
    _OWN_GROUP: dict[str, Any] = {"creationflags": subprocess.CREATE_NEW_PROCESS_GROUP}
else:
    _OWN_GROUP: dict[str, Any] = {"process_group": 0}


class BrokerProcess:
    ready: dict[str, Any]
    """The line that the broker printed when it began to serve."""

    def __init__(self, options: bytes, *, log_level: str | None, timeout: float) -> None:
        """Returns when the broker serves. After an error, no process is left."""
        self._owner = os.getpid()
        self._log: deque[str] = deque(maxlen=_LOG_LINES_KEPT)
        self._outcome: dict[str, Any] | None = None
        self._settled = threading.Event()
        self._stopped = False
        self._spawn(["--managed", "--options", "-", *([] if log_level is None else ["--log-level", log_level])])
        self._readers = [
            threading.Thread(target=self._handshake, args=(options,), name="ottla-stdout", daemon=True),
            threading.Thread(target=self._read_log, name="ottla-stderr", daemon=True),
        ]
        try:
            for reader in self._readers:
                reader.start()
            self.ready = self._wait_until_ready(timeout)
        except BaseException:
            self._kill()
            raise
        atexit.register(self.stop)

    @property
    def running(self) -> bool:
        """A forked child cannot wait for its parent's process, so it assumes that the broker runs."""
        return not self._stopped and (os.getpid() != self._owner or self._child.poll() is None)

    def log(self) -> list[str]:
        return list(self._log.copy())

    def last_log_lines(self) -> list[str]:
        return self.log()[-_LOG_LINES_SHOWN:]

    def describe_end(self, wait: float = 0) -> str | None:
        """Says how the process ended, or returns None if it still runs after `wait` seconds."""
        if self._stopped:
            return "has been stopped"
        if os.getpid() != self._owner or not self._has_exited(wait):
            return None
        self._drain()
        status = self._child.returncode
        return f"was killed by signal {-status}" if status < 0 else f"exited with status {status}"

    def stop(self) -> None:
        # A forked child runs its parent's `with` blocks and exit handlers too, but the broker is not its own.
        if os.getpid() != self._owner:
            return
        self._stopped = True
        atexit.unregister(self.stop)
        self._lifeline.close()
        try:
            self._has_exited(_STOP_TIMEOUT_SECONDS)
        finally:
            self._kill()

    def _spawn(self, arguments: list[str]) -> None:
        command = [*broker_command(), *arguments]
        self._lifeline = Lifeline()
        try:
            # The pipes are unbuffered, because a daemon thread must not hold a buffer's lock at a fork or at exit.
            self._child = subprocess.Popen(
                command,
                stdin=self._lifeline.reading_end,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                bufsize=0,
                env={**broker_environment(), "OTTLA_LAUNCHER": installed_launcher()},
                **_OWN_GROUP,
            )
        except OSError as error:
            self._lifeline.close()
            raise not_executable(command[0], error) from error
        finally:
            os.close(self._lifeline.reading_end)

    def _handshake(self, options: bytes) -> None:
        # If the broker exits before it has read the options, its output has the reason.
        with contextlib.suppress(OSError):
            self._lifeline.write(options + b"\n")
        for line in _lines_of(self._child.stdout):
            if self._outcome is None and (outcome := _outcome_of(line)) is not None:
                self._outcome = outcome
                self._settled.set()
            else:
                self._log.append(line)
        self._settled.set()

    def _read_log(self) -> None:
        for line in _lines_of(self._child.stderr):
            self._log.append(line)

    def _wait_until_ready(self, timeout: float) -> dict[str, Any]:
        code = "OTTLA_START_FAILED"
        if not self._settled.wait(timeout):
            message = f"The broker was not ready within {timeout:g} seconds. On a slow machine, raise start_timeout."
        elif self._outcome is None:
            end = self.describe_end(_DRAIN_TIMEOUT_SECONDS) or "closed its output"
            message = f"The broker {end} before it was ready. Its command was: {self._child.args!r}"
        elif self._outcome["event"] == "failed":
            code, message = self._outcome["code"], self._outcome["message"]
            self._has_exited(_DRAIN_TIMEOUT_SECONDS)
        elif (protocol := self._outcome.get("protocol")) != _PROTOCOL:
            message = f"The broker uses launcher protocol {protocol}, not {_PROTOCOL}. Reinstall the ottla package."
        else:
            return self._outcome
        self._kill()
        raise StartError(code, message, self.last_log_lines())

    def _has_exited(self, wait: float) -> bool:
        # Popen.wait measures its timeout with a clock that the test may have frozen. Under gevent, it also sleeps
        # through the closing of the broker's input, which is deferred until the event loop wakes.
        pause = threading.Event()
        for _ in range(round(wait / _POLL_INTERVAL_SECONDS)):
            if self._child.poll() is not None:
                break
            pause.wait(_POLL_INTERVAL_SECONDS)
        return self._child.poll() is not None

    def _kill(self) -> None:
        self._child.kill()
        self._child.wait()
        self._drain()
        self._lifeline.close()

    def _drain(self) -> None:
        for reader in self._readers:
            if reader.is_alive():
                reader.join(_DRAIN_TIMEOUT_SECONDS)


def _lines_of(pipe: IO[bytes] | None) -> Iterator[str]:
    assert pipe is not None
    with pipe:
        rest = b""
        while chunk := pipe.read(65536):
            *lines, rest = (rest + chunk).split(b"\n")
            yield from (line.decode(errors="replace").rstrip() for line in lines)
        if rest:
            yield rest.decode(errors="replace")


def _outcome_of(line: str) -> dict[str, Any] | None:
    """Returns None for other output, which a wrapper script in OTTLA_NODE may print."""
    try:
        parsed = json.loads(line)
    except ValueError:
        return None
    return parsed if isinstance(parsed, dict) and parsed.get("event") in ("ready", "failed") else None
