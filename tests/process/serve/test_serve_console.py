"""The console of three machines that run pawl serve, in a browser."""
import json
from typing import Any

import pytest

from browser import Page
from cluster import wait_until
from machines import Site


def rows_of(page: Page, table: str) -> dict[str, list[str]]:
    """Returns the texts of the cells, by the first one of their row."""
    selector = json.dumps(f'table[aria-label="{table}"] tr')
    rows = page.evaluate(f'[...document.querySelectorAll({selector})]'
                         '.map((row) => [...row.cells].map((cell) => cell.textContent.trim()))')
    return {first: rest for first, *rest in rows}


@pytest.mark.slow
def test_the_nodes_page_follows_the_other_machines(test: Any) -> None:
    site = Site(test, 3)
    first, second, third = site.start()
    first.pawl('auth', 'create', 'ada', '--can', 'admin', '--out', test.path('ada.pawl'))
    token = test.pawl_ok('auth', 'token', '--connection', test.path('ada.pawl')).out.strip()

    page = Page(test, f'http://{first.host}:{site.ports["http"]}/n/default/nodes')
    wait_until('the login form', lambda: page.evaluate('document.activeElement.type') == 'password')
    page.evaluate(f'document.execCommand("insertText", false, {json.dumps(token)})')
    page.evaluate('document.querySelector("form").requestSubmit()')

    def health() -> str:
        return str(page.text('.stats'))

    wait_until('a healthy cluster', lambda: 'Healthy' in health())
    nodes = rows_of(page, 'Nodes')
    for machine in site.machines:
        assert nodes[machine.name][1] == f'{machine.host}:{site.ports["client"]}'
    assert sorted(nodes[at.name][0] for at in site.machines) == ['Follower', 'Follower', 'Leader']
    wait_until('the gateways', lambda: rows_of(page, 'Parts').get('gateway') == ['Ready'] * 3)

    # The details of a node come from that node, through the gateway of another machine.
    page.evaluate('[...document.querySelectorAll("td button")].at(-1).click()')
    last = list(nodes)[-1]
    wait_until('its details', lambda: page.text(f'[aria-label="Defragment {last}"]'))

    third.stop()
    wait_until('the loss', lambda: 'Degraded' in health() and
               rows_of(page, 'Nodes')[third.name][0] == 'Down')
    assert rows_of(page, 'Parts')['gateway'].count('Unknown') == 1

    second.stop()
    wait_until('the loss of the quorum', lambda: 'No leader' in health())
    for machine in (second, third):
        machine.start()
    wait_until('the recovery', lambda: 'Healthy' in health())
