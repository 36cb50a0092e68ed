"""One process that starts and serves workflows in several namespaces."""
import json
import pathlib
import sys

import ledger
from cluster import ROOT, wait_until
from drivers import COMMANDS

# Only the calls beyond the eighth are combined, so the first group has those of `c` and `d`.
TENANTS = {'a': {}, 'b': {}, 'c': {}, 'd': {}, 'idle': {'open': 0}}
PROGRAMS = {
    'python': ['env', f'PYTHONPATH={ROOT}/sdk/python/src', sys.executable,
               f'{ROOT}/tests/sdk/drivers/python/many_tenants.py'],
    'typescript': ['node', f'{ROOT}/tests/sdk/drivers/typescript/tenants.mjs'],
    'java': [*COMMANDS['java'], 'tenants'],
}


class Tenants:
    """`changes` has further options of some tenants, such as their own token."""

    def __init__(self, test, sdk, url, token, **changes):
        self.test = test
        source = pathlib.Path(ROOT, 'tests/sdk/definitions/chain.yaml').read_text()
        for name in 'abcd':
            moved = source.replace('namespace: default', f'namespace: {name}')
            test.pawl_ok('def', 'deploy', '-', stdin=moved)

        options = [{'url': url, 'token': token, 'namespace': name, 'open': 4}
                   | own | changes.get(name, {}) for name, own in TENANTS.items()]
        self.process = test.spawn('tenants', [
            *PROGRAMS[sdk], test.path('ledger'), test.path('stop'), json.dumps(options)])

    def lines(self, event, namespace=None):
        return [line for line in ledger.read(self.test.path('ledger'))
                if line['event'] == event and namespace in (None, line.get('namespace'))]

    def failures(self):
        return {(line['namespace'], line['role'], line['code']) for line in self.lines('failed')}

    def warnings(self):
        """Return the SDK's log messages. Only the Java driver prints the marker: a poll can time
        out while the JVM starts, and no request is shared before then."""
        log = self.process.log().rpartition('the workers have started')[2]
        return [line for line in log.splitlines() if 'pawl:' in line]

    def wait_progress(self, namespaces='abcd'):
        """Wait for more results in each namespace than it can have had in flight."""
        wanted = {name: len(self.lines('result', name)) + 5 for name in namespaces}
        wait_until(f'results in the namespaces {namespaces}', lambda: all(
            len(self.lines('result', name)) >= count for name, count in wanted.items()))

    def stop(self):
        self.test.write('stop', '')
        assert self.process.wait() == 0

    def stop_and_check(self):
        self.stop()
        assert self.failures() == set()
        results = {line['workflowId']: line['output'] for line in self.lines('result')}
        assert ledger.violations(results, results, results, self.lines('begin'), set()) == []
        for name in 'abcd':
            created = int(self.test.pawl_ok('wf', 'count', namespace=name).out)
            assert created == len(self.lines('result', name))
