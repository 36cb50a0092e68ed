"""Runs one order for each combination of faults, definition and bank, and audits the books.

The faults belong to the orders, so the verdict does not depend on how the runs interleave. The
operator knows nothing but the answer of `why`, and can look up a key at the bank.
"""
import collections
import dataclasses
import itertools
from collections.abc import Callable
from typing import Any

from cluster import Test, wait_until
from effects.bank import HttpHandler, Server
from effects.books import Account
from effects.faults import Plan
from gateway import Gateway

Json = dict[str, Any]

ORDER = '${ $workflow.workflowId }'
REPAIRS_MAX = 6
PAID = {'paid': {'set': {'paid': True}}}
GIVE_UP = [{'undo': {'call': 'pawl.compensate'}}, {'unpaid': {'set': {'paid': False}}}]


def saga(charge: Json, retries: int) -> list[Json]:
    policy = {'delay': 'PT0.01S', 'limit': {'attempt': {'count': retries}}}
    return [{'pay': {'try': [charge, PAID], 'catch': {'retry': policy, 'do': GIVE_UP}}}]


SHAPES: dict[str, Callable[[Json], list[Json]]] = {
    'defaults': lambda charge: [charge, PAID],
    'cancelled': lambda charge: [charge, PAID],  # at its first incident
    'saga': lambda charge: saga(charge, 0),
    'retried': lambda charge: saga(charge, 1),
}


@dataclasses.dataclass
class Order:
    name: str
    shape: str
    account: Account
    repairs: list[str] = dataclasses.field(default_factory=list)


class Scenario:
    def __init__(self, test: Test, gateway: Gateway, *, has_keys: bool = True) -> None:
        self.gateway, self.has_keys = gateway, has_keys
        self.namespace, self.api = test.namespace, f'/v1/namespaces/{test.namespace}'
        self.is_unrepeatable = False  # every step is, whatever its definition says
        self.accounts: dict[str, Account] = {}
        self.bank = Server(HttpHandler, self.accounts)
        test.defer(self.bank.close)

    def url(self, operation: str) -> str:
        return f'http://{self.bank.address}/{operation}/{ORDER}'

    def audit(self, task: Json, plans: list[Plan]) -> None:
        """Charges with `task`. A connector for HTTP must run, for the refunds."""
        orders = [order for shape, is_once in itertools.product(SHAPES, (False, True))
                  for order in self.start(task, plans, shape, is_once=is_once)]
        waiting = list(orders)

        def attend_all() -> bool:
            waiting[:] = [order for order in waiting if not self.attend(order)]
            return not waiting

        wait_until('every order to be settled', attend_all, deadline_s=240, every_s=0.3)

        found = collections.defaultdict(list)
        for order in orders:
            for violation in set(order.account.violations):
                found[violation].append(f'{order.name} {order.repairs}')
        assert not found, '\n'.join(f'{len(names)} of {len(orders)}: {violation}: {names[:4]}'
                                    for violation, names in found.items())
        assert any(order.account.refund_count for order in orders)
        assert any('settle' in order.repairs for order in orders)

    def start(self, task: Json, plans: list[Plan], shape: str, *, is_once: bool) -> list[Order]:
        definition = f'{shape}-{"once" if is_once else "repeatable"}'
        refund = {'call': 'http', 'with': {'method': 'post', 'endpoint': self.url('refund')}}
        charge = {**task, 'metadata': {'pawl': {'atMostOnce': is_once, 'compensate': refund}}}
        head = {'dsl': '1.0.3', 'namespace': self.namespace, 'name': definition, 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'safe'}}}
        self.post('definitions', {'document': head, 'do': SHAPES[shape]({'charge': charge})})

        orders = []
        for number, plan in enumerate(plans):
            name = '-'.join([definition, *map(str, plan)])
            honours_keys = self.has_keys and not is_once and number % 3 > 0
            self.accounts[name] = Account(plan, honours_keys, is_once or self.is_unrepeatable)
            self.post('workflows', {'definition': definition, 'workflowId': name})
            orders.append(Order(name, shape, self.accounts[name]))
        return orders

    def post(self, path: str, body: Json) -> None:
        response = self.gateway.post(f'{self.api}/{path}', body)
        assert response.status < 300, response

    def attend(self, order: Order) -> bool:
        """Makes the next repair, if there is one. Returns true once the order has a verdict."""
        account, path = order.account, f'{self.api}/workflows/{order.name}'
        if account.violations or not account.served:
            return bool(account.violations)

        why = self.gateway.get(f'{path}/why').json
        shown = {fault.shows for fault in account.served}
        for step in why.get('unknownSteps', []):
            effect = 'done' if step.get('cause') == 'accepted' else 'unknown'
            if effect not in shown:
                account.violations.append(f'a step is wrongly listed as {effect}')

        is_finished = why['status'] in ('completed', 'cancelled', 'faulted')
        reasons = ('unknown-outcomes', 'failed') if is_finished else ('incident',)
        for wait in why['waits']:
            if wait['reason'] in reasons:
                keys = [step['key'] for step in why.get('unknownSteps', [])]
                self.repair(order, {**wait, 'keys': wait.get('keys') or keys})
                return False

        if is_finished:
            account.close(is_paid=self.gateway.get(path).json.get('output') == {'paid': True})
        return is_finished

    def repair(self, order: Order, wait: Json) -> None:
        account = order.account
        if order.shape == 'defaults' and not account.is_at_most_once and all(
                fault.is_transient for fault in account.faults):
            account.violations.append('a transient failure needs an operator')

        is_cancelled = order.shape == 'cancelled' and not order.repairs
        repair = {'operation': 'cancel'} if is_cancelled else self.choose(account, wait)
        if repair is None or len(order.repairs) == REPAIRS_MAX:
            account.violations.append('why offers no repair that helps')
            return

        order.repairs.append(repair['operation'])
        body = dict(repair.get('request', {}))
        if repair.get('needs') == 'output':
            body['output'] = {}
        if repair.get('needs') == 'key':
            body['key'] = wait['keys'][0]
        path = f'{self.api}/workflows/{order.name}/{repair["operation"]}'
        response = self.gateway.post(path, body)
        if response.status >= 300:
            account.violations.append(f'a repair is rejected: {response.json["detail"]}')

    def choose(self, account: Account, wait: Json) -> Json | None:
        """Returns the first repair whose condition holds. The bank corrects itself."""
        keys = wait['keys'] if self.has_keys else ['']
        has_happened = any(key in account.charges for key in keys)
        conditions = ('always', 'corrected', 'happened' if has_happened else 'not-happened')
        return next((one for one in wait.get('repairs', []) if one['when'] in conditions), None)
