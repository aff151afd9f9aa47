import json
from datetime import timedelta
from urllib.request import urlopen

import pytest

from ottla import Broker


@pytest.mark.ottla(users={"alice": "secret"}, aws_iam=True, oidc=True)
def test_a_shortened_token_opens_the_control_api(ottla):
    ottla.change_logins(token_lifetime=timedelta(minutes=2))
    form = b"grant_type=client_credentials&client_id=alice&client_secret=secret"
    with urlopen(ottla.oidc_token_url, form, timeout=60) as response:
        token = json.load(response)
    assert token["expires_in"] == 120

    with Broker.connect(ottla.bootstrap_servers, username="bearer-token", password=token["access_token"]) as remote:
        assert any("AWS_MSK_IAM" in (config.value or "") for config in remote.broker_configs(1))
