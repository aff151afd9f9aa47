import pytest
from support import fails, send

from ottla import Broker, models

DENIED = "TOPIC_AUTHORIZATION_FAILED"


@pytest.fixture(scope="module")
def broker():
    acls = [{"principal": "carol", "consumer": True, "topic": "orders", "group": "billing"}]
    with Broker.start(topics=["orders"], users={"admin": "a", "bob": "b"}, acl=True, acls=acls) as started:
        yield started


def test_the_acls_of_the_start_are_listed_and_checked(broker):
    read = models.Acl("User:carol", "*", "ALLOW", "READ", "GROUP", "billing", "LITERAL")
    assert broker.acls(group="billing") == [read]
    assert len(broker.acls(principal="carol")) == 3
    assert broker.check_acl("carol", "READ", group="billing").acl == read
    assert broker.check_acl("carol", "READ", topic="orders")
    assert not broker.check_acl("carol", "WRITE", topic="orders")
    assert broker.check_acl("admin", "ALTER", cluster=True).reason == "super-user"


def test_a_client_is_subject_to_added_and_removed_acls(broker):
    assert send(broker, "orders", "a", user="bob") == DENIED
    added = broker.add_acls({"principal": "bob", "producer": True, "topic": "ord", "pattern_type": "PREFIXED"})
    assert {acl.operation for acl in added} == {"WRITE", "DESCRIBE", "CREATE"}
    assert send(broker, "orders", "a", user="bob") is None
    assert set(broker.remove_acls(broker.acls(principal="bob"))) == set(added)
    assert send(broker, "orders", "a", user="bob") == DENIED
    assert broker.remove_acls(broker.acls(principal="bob")) == []


def test_a_bad_rule_is_explained(broker):
    with fails("OTTLA_INVALID_ARGUMENT", "unknown field 'prefixed'.*pattern_type"):
        broker.add_acls({"principal": "bob", "producer": True, "topic": "ord", "prefixed": True})
    with fails("OTTLA_INVALID_OPTION", r"acls\[0\] must be a dict"):
        Broker.start(acls=True)


@pytest.mark.parametrize("mechanism", [None, "SCRAM-SHA-512"])
def test_a_new_user_logs_in(broker, mechanism):
    broker.add_acls({"principal": "dave", "producer": True, "topic": "orders"})
    broker.set_user("dave", "first", mechanism=mechanism)
    broker.set_user("dave", "second", mechanism=mechanism, iterations=5000)
    [dave] = [user for user in broker.users() if user.name == "dave"]
    assert models.ScramCredential("SCRAM-SHA-512", 5000) in dave.credentials
    assert len(dave.credentials) == (1 if mechanism else 2)
    assert send(broker, "orders", "a", user="dave") is None
    assert broker.confluent_kafka_config()["sasl.username"] == "admin"
    assert "second" not in repr(vars(broker))

    broker.delete_user("dave")
    assert "dave" not in [user.name for user in broker.users()]
    with fails("OTTLA_INVALID_ARGUMENT", "admin, bob"):
        broker.confluent_kafka_config(user="dave")


def test_a_user_of_the_start_keeps_its_password(broker):
    with fails("OTTLA_INVALID_ARGUMENT"):
        broker.set_user("admin", "changed")
    assert send(broker, "orders", "a") is None


def test_a_new_user_is_no_login_without_sasl(ottla):
    before = ottla.confluent_kafka_config()
    ottla.set_user("dave", "secret")
    assert ottla.confluent_kafka_config() == before
    with fails("OTTLA_INVALID_ARGUMENT", "started without users"):
        ottla.confluent_kafka_config(user="dave")
    ottla.delete_user("dave")


def test_a_report_does_not_show_a_password(broker):
    secret = "hunter2".upper()
    for password in (secret, secret.encode()):
        with fails("OTTLA_INVALID_ARGUMENT") as caught:
            broker.set_user("erin", password, iterations=1)
        assert secret not in str(caught.getrepr(funcargs=True))


def test_quotas_are_set_and_removed(broker):
    limits = {"producer_byte_rate": 1024, "request_percentage": 12.5}
    broker.set_quotas(limits, user="erin", client_id="<default>")
    assert broker.quotas() == [models.ClientQuota(limits, user="erin", client_id="<default>")]
    broker.set_quotas(dict.fromkeys(limits), user="erin", client_id="<default>")
    assert broker.quotas() == []
