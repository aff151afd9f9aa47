"""The errors that this package raises."""

from collections.abc import Sequence


class OttlaError(Exception):
    """A call failed. Check `code`, such as `OTTLA_NOT_FOUND`, because messages may change."""

    def __init__(self, code: str, message: str, kafka_error: str | None = None) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message
        self.kafka_error = kafka_error
        """The name of the Kafka error that caused the failure, such as `MESSAGE_TOO_LARGE`."""

    def __str__(self) -> str:
        return f"{self.code}: {self.message}"


class StartError(OttlaError):
    """The broker did not start."""

    def __init__(self, code: str, message: str, log: Sequence[str] = ()) -> None:
        super().__init__(code, message)
        self.log = list(log)
        """The last lines of the broker's log."""

    def __str__(self) -> str:
        return with_log(super().__str__(), self.log)


def invalid_argument(message: str) -> OttlaError:
    return OttlaError("OTTLA_INVALID_ARGUMENT", message)


def with_log(message: str, log: Sequence[str]) -> str:
    return "\n  ".join([f"{message}\nThe broker's last log lines:", *log]) if log else message
