import asyncio
import contextlib
import subprocess
import sys
import uuid
from pathlib import Path

import pytest
from support import PATIENCE, fails, send

from ottla import AsyncChaos, OttlaError

pytestmark = pytest.mark.ottla(topics=["orders", "paid"])

ORDERS = [{"key": f"order-{number}", "value": "a"} for number in range(10)]


@pytest.fixture(autouse=True)
def _expire_killed_members(ottla):
    """The next test would otherwise wait for their sessions to expire."""
    yield
    with contextlib.suppress(OttlaError):
        for member in ottla.group("billing").members:
            ottla.expire_member("billing", member.member_id)


class Billing:
    def __init__(self, broker, variant="correct"):
        self.command = [sys.executable, Path(__file__).with_name("billing.py"), broker.bootstrap_servers, variant]
        self.moments = []

    def __enter__(self):
        self.process = subprocess.Popen(self.command)
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def crash(self, moment):
        self.__exit__()
        self.moments.append(moment)
        self.__enter__()


def test_a_correct_application_survives(ottla):
    with Billing(ottla) as billing, ottla.chaos(seed=7, group="billing", crash=billing.crash) as chaos:
        ottla.produce("orders", ORDERS)
        report = chaos.stop(after_faults=10, timeout=PATIENCE)
        ottla.wait_for(group="billing", lag=0)
    assert (chaos.seed, report.state, report.group) == (7, "stopped", "billing")
    assert len(report.faults) == report.fault_count >= 10
    assert report == chaos.report() == chaos.stop() == ottla.chaos_status().run
    assert ottla.verify_delivery("orders", to="paid").inputs == len(ORDERS)


def test_a_commit_before_the_work_is_caught(ottla):
    with Billing(ottla, "commit-first") as billing, ottla.chaos(seed=7, kinds="crash", crash=billing.crash) as chaos:
        ottla.produce("orders", ORDERS)
        report = chaos.stop(after_faults=2, timeout=PATIENCE)
        ottla.wait_for(group="billing", lag=0)
    assert [(moment.client_id, moment.group) for moment in billing.moments] == [("billing",) * 2] * report.fault_count
    with fails("OTTLA_DELIVERY_VIOLATED", "order-"):
        ottla.verify_delivery("orders", to="paid")


def test_a_failed_crash_ends_the_run(ottla):
    with Billing(ottla), ottla.chaos(seed=7, kinds="crash", crash=lambda _: pytest.fail("no restart")) as chaos:
        ottla.produce("orders", ORDERS)
        with pytest.raises(pytest.fail.Exception, match="no restart"):
            chaos.stop(after_faults=1000, timeout=PATIENCE)
        assert chaos.report().fault_count == 1


def test_a_coroutine_needs_the_asyncio_api(ottla):
    with Billing(ottla), ottla.chaos(seed=7, kinds="crash", crash=lambda _: asyncio.sleep(0)) as chaos:
        ottla.produce("orders", ORDERS)
        with fails("OTTLA_INVALID_ARGUMENT", "aio.chaos"):
            chaos.stop(after_faults=1, timeout=PATIENCE)


def test_only_a_valid_stop_ends_the_run(ottla):
    for crash in (True, lambda: None):
        with fails("OTTLA_INVALID_ARGUMENT", "one argument"):
            ottla.chaos(crash=crash)
    chaos = ottla.chaos(crash=print)
    with fails("OTTLA_INVALID_ARGUMENT"):
        chaos.stop(after_faults=-1)
    with fails("OTTLA_ALREADY_EXISTS"):
        ottla.chaos()
    with fails("OTTLA_TIMEOUT"):
        chaos.stop(after_faults=1, timeout=0)
    assert chaos.report().state == "stopped"


def test_the_run_ends_with_its_block(ottla):
    with pytest.raises(KeyError), ottla.chaos(crash=print) as chaos:
        raise KeyError
    assert chaos.report().state == "stopped"
    with ottla.chaos(crash=print):
        ottla.reset()


def test_the_run_ends_with_its_test(pytester):
    pytester.makepyfile("""
        def test_first(ottla):
            ottla.chaos(crash=print)

        def test_second(ottla_session):
            assert ottla_session.chaos_status().run.state == "stopped"
    """)
    pytester.runpytest_subprocess().assert_outcomes(passed=2)


@pytest.mark.asyncio
async def test_a_crash_is_awaited_on_the_loop(async_ottla):
    loop = asyncio.get_running_loop()

    async def crash(moment):
        assert asyncio.get_running_loop() is loop
        await asyncio.to_thread(billing.crash, moment)

    with Billing(async_ottla) as billing:
        async with await async_ottla.chaos(seed=7, kinds=["crash"], crash=crash) as chaos:
            await async_ottla.produce("orders", ORDERS)
            report = await chaos.stop(after_faults=2, timeout=PATIENCE)
        assert len(billing.moments) == report.fault_count
        await async_ottla.wait_for(group="billing", lag=0)
    assert (await async_ottla.verify_delivery("orders", to="paid")).repeated > 0
    with fails("OTTLA_DELIVERY_VIOLATED"):
        await async_ottla.verify_delivery("orders", to="paid", guarantee="exactly-once")


@pytest.mark.asyncio
async def test_the_block_ends_a_run_whose_stop_was_cancelled(ottla):
    async with AsyncChaos(ottla.chaos(crash=print)) as chaos:
        with fails("OTTLA_BLOCKING_CALL"):
            chaos.sync.stop(after_faults=1)
        with pytest.raises(asyncio.TimeoutError):
            await asyncio.wait_for(chaos.stop(after_faults=1), 0.1)
    assert (await chaos.report()).state == "stopped"


def test_ids_from_a_database_stay_exact(ottla):
    ids = [1, 2**63 - 1, uuid.UUID(int=7), "a"]
    ottla.produce("orders", [{"key": str(each), "value": "a"} for each in ids])
    assert ottla.verify_delivery(["orders"], ids=iter(ids), guarantee="exactly-once").outputs == 4
    with fails("OTTLA_DELIVERY_VIOLATED"):
        ottla.verify_delivery("orders", ids=[])
    with fails("OTTLA_INVALID_ARGUMENT"):
        ottla.verify_delivery("orders", ids="a")


def test_records_are_matched_by_a_header_or_an_expression(ottla):
    ottla.produce("orders", [{"value": {"id": 1}}, {"value": {"id": 2}}])
    ottla.produce("paid", [{"value": "a", "headers": {"order": "2"}}])
    report = ottla.verify_delivery(
        "orders", to="paid", id={"expression": "value.id"}, output_id={"header": "order"}, filter="value.id > 1"
    )
    assert (report.inputs, report.excluded) == (1, 1)


def test_advice_names_the_client_and_the_setting(ottla):
    assert send(ottla, "orders", "a", {"acks": 1, "client.id": "hasty"}) is None
    assert ("hasty", "acks") in [(each.client_id, each.setting) for each in ottla.advice()]
