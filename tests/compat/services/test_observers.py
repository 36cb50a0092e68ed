"""A gateway from before the permission `observe` shows an observer no statistics."""

import pytest
from cluster import Test, wait_until
from gateway import Gateway, token_of
from releases import RELEASES, Programs, Release
from stats import Stats


@pytest.mark.parametrize("release", RELEASES[5:6], ids=str)  # 0.6.0
def test_statistics_need_read(test: Test, today: Programs, release: Release) -> None:
    test.cluster(1).form()
    options = Stats(test).start().gateway_options
    release.programs().use(test)
    gateway = Gateway(test, *options).start()
    today.use(test)

    path = "/v1/namespaces/shop/statistics"
    reader, observer = (token_of(test, can, can, "shop") for can in ("read", "observe"))
    wait_until("the statistics", lambda: gateway.request("GET", path, token=reader).status == 200)
    assert gateway.request("GET", path, token=observer).status == 403
