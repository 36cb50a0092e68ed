"""`pawl node maintain` in the middle of an upgrade from a release that does not have it."""

from functools import partial
from typing import Any

import pytest
from cluster import wait_until
from machines import Site
from releases import RELEASES, Programs, Release


@pytest.mark.parametrize("release", RELEASES[5:6], ids=str)  # 0.6.0
def test_only_an_upgraded_machine_enters_maintenance(
    test: Any, today: Programs, release: Release
) -> None:
    old = release.programs()
    old.use(test)
    site = Site(test, 3, namespaces={"shop": {}})
    older, upgraded, _ = site.start()
    wait_until("three voters", lambda: not older.pawl("cluster", "status")["problems"])

    today.use(test)
    upgraded.stop()
    upgraded.start().wait_ready()
    wait_until("the transfer", partial(older.pawl, "cluster", "transfer", upgraded.name))

    # An older node would take the request for a plain drain, and keep its connectors running.
    socket = upgraded.data / "pawl.sock"
    rejected = test.pawl("--connection", socket, "node", "maintain", older.name, "--wait")
    assert rejected.code != 0 and "runs a release without maintenance" in rejected.err
    assert not older.pawl("node", "status")["drained"]

    # The command also works through the socket of an older node.
    older.pawl("node", "maintain", upgraded.name, "--wait")
    status = older.pawl("cluster", "status")
    assert status["leader"] != upgraded.name and status["restartNext"] == upgraded.name
    assert status["clusterVersion"] == old.cluster_version
    assert upgraded.request("monitor", "/readyz/gateway")[0] == 503
    assert "connect/shop" not in upgraded.parts()

    older.pawl("node", "resume", upgraded.name, "--wait")
    assert upgraded.request("monitor", "/readyz/gateway")[0] == 200
    assert upgraded.parts()["connect/shop"]["state"] == "ready"


@pytest.mark.parametrize("release", RELEASES[5:6], ids=str)  # 0.6.0
def test_a_maintenance_outlasts_a_rollback_unless_its_file_is_deleted(
    test: Any, today: Programs, release: Release
) -> None:
    old = release.programs()
    today.use(test)
    site = Site(test, 3, namespaces={"shop": {}})
    site.settings["node"]["maxClusterVersion"] = old.cluster_version
    site.write()
    other, machine, _ = site.start()
    wait_until("three voters", lambda: not other.pawl("cluster", "status")["problems"])
    other.pawl("node", "maintain", machine.name, "--wait")

    def restart(programs: Programs) -> None:
        machine.stop()
        programs.use(test)
        machine.start()
        wait_until("the node", partial(machine.pawl, "node", "status"))

    restart(old)
    machine.wait_ready()
    assert machine.parts()["connect/shop"]["state"] == "ready"

    restart(today)
    machine.wait_log("gateway is ready")
    assert machine.request("monitor", "/readyz/gateway")[0] == 503
    assert "connect/shop" not in machine.parts()

    restart(old)
    (machine.data / "maintenance").unlink()
    restart(today)
    machine.wait_ready()
    assert machine.parts()["connect/shop"]["state"] == "ready"
