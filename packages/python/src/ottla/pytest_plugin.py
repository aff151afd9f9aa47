"""The pytest plugin. pytest loads it through the package's entry point, and no broker starts until a test needs one."""

import inspect
from collections.abc import Generator, Iterator, Mapping
from typing import Any
from weakref import WeakKeyDictionary

import pytest

from ._broker import AsyncBroker, Broker
from ._control.base import DEFAULT_TIMEOUT_SECONDS
from ._options import NewTopic, topic_list
from ._pool import BrokerPool
from ._report import mark_test_start, report_section

_RESET_DEFAULTS = {"delete_topics": True, "keep_topics": (), "reset_schemas": False}
_OPTION_NAMES = [*inspect.signature(Broker.start).parameters, *_RESET_DEFAULTS]
_BROKER = pytest.StashKey[Broker]()
# The cursor of the mark after a marker's topics were created. Otherwise, the reset marks the start of the test.
_START = pytest.StashKey[str]()
# For each broker that `ottla_session` has returned, the cursor of its mark at the start of the current test.
_CURSORS = pytest.StashKey[WeakKeyDictionary[Broker, str]]()


def pytest_addoption(parser: pytest.Parser) -> None:
    description = "The default time limit of Ottla's waits, in seconds."
    parser.addini("ottla_timeout", description, default=str(DEFAULT_TIMEOUT_SECONDS))


def pytest_configure(config: pytest.Config) -> None:
    config.stash[_CURSORS] = WeakKeyDictionary()
    config.addinivalue_line(
        "markers",
        "ottla(**options): the options of ottla.Broker.start for this test, and delete_topics, keep_topics and "
        "reset_schemas for the reset before it.",
    )


@pytest.fixture(scope="session")
def ottla_options() -> Mapping[str, Any]:
    """The options of the session's broker, as in the `ottla` marker. Override this fixture in conftest.py."""
    return {}


@pytest.fixture(scope="session")
def _ottla_pool() -> Iterator[BrokerPool]:
    pool = BrokerPool()
    yield pool
    pool.close()


@pytest.fixture(scope="session")
def ottla_session(_ottla_pool: BrokerPool, ottla_options: Mapping[str, Any], pytestconfig: pytest.Config) -> Broker:
    """The session's broker, for fixtures that outlive a test. Using it does not reset it."""
    broker = _ottla_pool.get(_start_options(_checked(ottla_options, "The ottla_options fixture")), pin=True)
    broker.timeout = _timeout(pytestconfig)
    return broker


@pytest.fixture(autouse=True)
def _ottla_first(request: pytest.FixtureRequest) -> None:
    """Resets the broker before the test's other fixtures, which may arrange records through the application."""
    if "ottla" in request.fixturenames:
        request.getfixturevalue("ottla")


@pytest.fixture
def ottla(
    request: pytest.FixtureRequest, _ottla_pool: BrokerPool, ottla_options: Mapping[str, Any]
) -> Iterator[Broker]:
    """A Kafka broker that has been reset for this test. `@pytest.mark.ottla(...)` sets its options."""
    session = _checked(ottla_options, "The ottla_options fixture")
    options, own_topics = _options_of(request.node, session)
    broker = _ottla_pool.get(_start_options(options))
    if "ottla_session" in request.fixturenames and request.getfixturevalue("ottla_session") is not broker:
        _refuse_second_broker(request, _start_options(options), session)
    broker.timeout = _timeout(request.config)
    request.node.stash[_BROKER] = broker
    with _ottla_pool.prepared(broker, own_topics, **{name: options[name] for name in _RESET_DEFAULTS}):
        if own_topics:
            request.node.stash[_START] = mark_test_start(broker)
        yield broker


@pytest.fixture
def async_ottla(ottla: Broker) -> AsyncBroker:
    """The `ottla` fixture with coroutines as methods. It is not bound to an event loop."""
    return ottla.aio


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    # The events of the test's fixtures count too, so it is not yet known which broker it will get.
    if "ottla_session" in getattr(item, "fixturenames", ()):
        cursors = item.config.stash[_CURSORS]
        cursors.update({broker: mark_test_start(broker) for broker in cursors})


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef: Any, request: pytest.FixtureRequest) -> Generator[None, Any]:
    outcome = yield
    # A project may override the fixture, and return a broker that already has events.
    broker = outcome.get_result() if fixturedef.argname == "ottla_session" and outcome.excinfo is None else None
    cursors = request.config.stash[_CURSORS]
    if isinstance(broker, Broker) and broker not in cursors:
        cursors[broker] = mark_test_start(broker)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any]:
    report: pytest.TestReport = (yield).get_result()
    if not report.failed:
        return
    broker = item.stash.get(_BROKER, None) or (getattr(item, "funcargs", None) or {}).get("ottla_session")
    # After the last test's teardown, the pool has stopped the broker.
    if isinstance(broker, Broker) and (broker.running or report.when != "teardown"):
        was_reset = _BROKER in item.stash
        after = item.stash.get(_START, None) if was_reset else item.config.stash[_CURSORS].get(broker)
        report.sections.append(report_section(broker, after, report.longreprtext))


def _options_of(item: pytest.Item, session: dict[str, Any]) -> tuple[dict[str, Any], list[NewTopic]]:
    """Applies the markers, the closest one last. Their topics are returned separately, as they need no new broker."""
    options = {**_RESET_DEFAULTS, **session}
    topics: dict[str, NewTopic] = {}
    for marker in reversed(list(item.iter_markers("ottla"))):
        if marker.args:
            pytest.fail('The ottla marker takes only keyword arguments, such as topics=["orders"].', pytrace=False)
        given = _checked(marker.kwargs, "The ottla marker")
        topics.update({topic["name"]: topic for topic in given.pop("topics")})
        if isinstance(options.get("schemas"), Mapping) and isinstance(given.get("schemas"), Mapping):
            given["schemas"] = {**options["schemas"], **given["schemas"]}
        options.update(given, config={**options["config"], **given["config"]})
    # A bare name only asks for the topic to exist. Another definition replaces the session's.
    options["topics"] = [
        topic for topic in session["topics"] if topics.get(topic["name"], topic) in (topic, {"name": topic["name"]})
    ]
    if options.get("project") is not None:
        # The file may define the same topics, and only the start can override it.
        options["topics"] += [topic for topic in topics.values() if len(topic) > 1 and topic not in options["topics"]]
    at_startup = {topic["name"] for topic in options["topics"]}
    return options, [topic for name, topic in topics.items() if name not in at_startup]


def _refuse_second_broker(
    request: pytest.FixtureRequest, options: Mapping[str, Any], session: Mapping[str, Any]
) -> None:
    """Fails a test whose application uses `ottla_session`, because it would inspect a broker that nothing writes to."""
    changed = [name for name, value in options.items() if value != session.get(name)]
    function = getattr(request.node, "function", None)
    names_both = function is not None and "ottla_session" in inspect.signature(function).parameters
    if names_both and changed != ["topics"]:
        return
    cause = (
        f"its ottla marker changes {' and '.join(changed)} of ottla_options. Move that to ottla_options, or write the "
        "records with ottla.produce()"
        if changed
        else "ottla_session was overridden or its broker was stopped. Use only one of the two fixtures"
    )
    pytest.fail(
        f"This test uses ottla_session, but ottla would be a second broker, because {cause}. "
        "A test that needs two brokers names both fixtures as its parameters, and sets another option than topics.",
        pytrace=False,
    )


def _checked(options: object, source: str) -> dict[str, Any]:
    if not isinstance(options, Mapping):
        pytest.fail(f'{source} must return a dict, such as {{"topics": ["orders"]}}.', pytrace=False)
    for name in options:
        if name not in _OPTION_NAMES:
            known = ", ".join(_OPTION_NAMES)
            pytest.fail(f"{source} has the unknown option {name!r}. The options are {known}.", pytrace=False)
    return {**options, "topics": topic_list(options.get("topics")), "config": options.get("config") or {}}


def _start_options(options: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in options.items() if name not in _RESET_DEFAULTS}


def _timeout(config: pytest.Config) -> float:
    value = config.getini("ottla_timeout")
    try:
        return float(value)
    except ValueError:
        pytest.fail(f"ottla_timeout must be a number of seconds, not {value!r}.", pytrace=False)
