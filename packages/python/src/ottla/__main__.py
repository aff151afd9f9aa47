"""The `ottla` command."""

import os
import signal
import subprocess
import sys

from ._errors import StartError
from ._installation import broker_command, broker_environment, not_executable


def main() -> int:
    try:
        return _run([*broker_command(), *sys.argv[1:]])
    except StartError as error:
        print(f"ottla: {error.message}", file=sys.stderr)
        return 1


def _launcher() -> list[str]:
    """Returns the words with which the commands that Ottla suggests begin."""
    script = os.path.abspath(sys.argv[0])
    return [script] if os.path.basename(script) in ("ottla", "ottla.exe") else [sys.executable, "-m", "ottla"]


def _run(command: list[str]) -> int:
    environment = {**broker_environment(), "OTTLA_LAUNCHER": "\n".join(_launcher())}
    # `ottla run` gives these back to its command.
    changed = {name for name, _ in os.environ.items() ^ environment.items()}
    environment |= {f"OTTLA_SAVED_{name}": os.environ.get(name, "") for name in changed}
    try:
        if sys.platform == "win32":
            # Windows cannot replace a process. Its console sends Ctrl-C to the child too, which then stops cleanly.
            signal.signal(signal.SIGINT, lambda *_: None)
            return subprocess.call(command, env=environment)
        else:
            os.execve(command[0], command, environment)
    except OSError as error:
        raise not_executable(command[0], error) from error


if __name__ == "__main__":
    sys.exit(main())
