"""A cluster with a connector and a web server, for the cases of `pawl connect`."""
import json

from cluster import SHIPPED, STALL_S
from stub import Stub


class Shop:
    """A cluster of one node, a web server and a connector for it."""

    def __init__(self, test, answers, *options, environment=None, types=('http',), nodes=1,
                 is_formed=False):
        self.test, self.stub, self.count = test, Stub(answers), 0
        if test.shared_servers:
            assert nodes == 1
            test.use_node()
        elif not is_formed:
            self.cluster = test.cluster(nodes, **SHIPPED).form()
        self.environment = {**test.environment, **(environment or {})}
        self.options, self.types = options or ('--allow', 'private'), types
        self.connector = self.connect()

    def connect(self):
        self.count += 1
        return self.test.spawn(f'connector-{self.count}',
                               self.test.words('connect', *self.types, *self.options),
                               self.environment)

    def deploy(self, tasks, use=None):
        """Of one definition; its name."""
        self.count += 1
        name = f'd{self.count}'
        head = {'dsl': '1.0.3', 'namespace': self.test.namespace, 'name': name, 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'standard'}}}
        definition = {'document': head, 'do': tasks, **({'use': use} if use else {})}
        self.test.pawl_ok('def', 'deploy', self.test.write(f'{name}.json', json.dumps(definition)))
        return name

    def run(self, tasks, given=None, use=None, **options):
        """The outcome of one run."""
        name = self.deploy(tasks, use)
        return self.test.pawl('-o', 'json', 'wf', 'start', name, '--id', name, '--wait', '-i',
                              json.dumps(given or {}), **options)

    def result(self, tasks, given=None, use=None, **options):
        outcome = self.run(tasks, given, use, **options)
        self.test.check('it completes', outcome.code == 0, outcome)
        return outcome.json

    def error(self, tasks, given=None, use=None):
        outcome = self.run(tasks, given, use)
        self.test.check('it fails', outcome.code == 7, outcome)
        return outcome.json

    def doubt(self, tasks, given=None, use=None):
        """Returns the explanation of the incident that stops the run for a doubtful value."""
        outcome = self.run(tasks, given, use)
        self.test.check('it stops', outcome.code == 8, outcome)
        return json.loads(outcome.err)['detail']

    def error_in_the_middle(self, task, has_begun):
        """Of a task whose time is up while it is done."""
        error = self.error([{'late': {**task, 'timeout': {'after': f'PT{STALL_S}S'}}}])
        self.test.check('it had begun', has_begun())
        return error


def http(method, endpoint, **more):
    return {'call': 'http', 'with': {'method': method, 'endpoint': endpoint, **more}}


def only(task):
    return [{'only': task}]


def echo(asked):
    return 200, {}, {'method': asked.method, 'target': asked.whole, 'headers': asked.headers,
                     'body': asked.body}
