"""The node and the gateway that the cases with the marker `shared` use, one case at a time.

Each case gets a namespace and a credential of its own, so it sees nothing of the earlier cases.
"""
import contextlib
import os
import pathlib

from cluster import Test
from gateway import Gateway, token_of
from namespaces import joined_network, open_current_network, private_network


class SharedServers:
    """Starts them for the first case, and again after a case has failed."""

    def __init__(self):
        self.owner, self.case_count = None, 0

    def _start(self, options):
        with contextlib.ExitStack() as on_failure, private_network() as is_isolated:
            owner = Test(options, 'shared')
            on_failure.callback(owner.close)
            owner.is_isolated = is_isolated
            self.network = open_current_network()
            owner.defer(os.close, self.network)
            owner.cluster(1, worker_lease='5s').form()
            self.url = Gateway(owner).start().url
            on_failure.pop_all()
        self.owner = owner

    @contextlib.contextmanager
    def serving(self, case):
        """Runs the block in the servers' network. The case's environment selects its namespace."""
        if self.owner is None:
            self._start(case.options)
        owner = self.owner
        self.case_count += 1
        name = f'case-{self.case_count}'

        # The fixture searches the case's logs for sanitizer reports, and shows them on a failure.
        for log in pathlib.Path(owner.directory).glob('*.log'):
            os.link(log, case.path(f'shared-{log.name}'))

        with joined_network(self.network) if owner.is_isolated else contextlib.nullcontext():
            case.environment.update(PAWL_URL=self.url, PAWL_TOKEN=token_of(owner, name, 'admin'),
                                    PAWL_CONNECTION=owner.path(f'{name}.pawl'), PAWL_NAMESPACE=name)
            yield owner.is_isolated

    def stop(self):
        if self.owner is not None:
            self.owner.close()
            self.owner.remove()
            self.owner = None
