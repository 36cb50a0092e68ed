"""A worker over HTTP that a case drives step by step.

It sends no heartbeats, so its cluster needs `worker_lease='10m'`. It can be assigned a step for a
second after each poll, so it must leave before another worker serves a new step of its type.
"""
import uuid

from cluster import wait_until


class Worker:
    def __init__(self, api, *types):
        self.api, self.types, self.id, self.sequence = api, types, str(uuid.uuid4()), 0

    def poll(self, slots=1):
        self.sequence += 1
        return self.api.pollSteps({'sequence': self.sequence, 'types': self.types, 'slots': slots,
                                   'waitMs': 200, 'program': 'scenario', 'host': 'till-3'},
                                  workerId=self.id)['steps']

    def take(self):
        return wait_until(f'a step of {self.types}', self.poll)[0]

    def report(self, step, **result):
        return self.report_all([(step, result)])[0]['code']

    def report_all(self, results):
        """Takes pairs of a step and its result."""
        reports = [{'outcome': 'failed' if 'error' in result else 'completed', **result,
                    **{key: step[key] for key in ('fence', 'run', 'step')}}
                   for step, result in results]
        return self.api.reportSteps({'reports': reports}, workerId=self.id)['results']

    def detach(self):
        """Takes a step, detaches it, and returns its key."""
        step = self.take()
        self.report(step, outcome='detached')
        return step['idempotencyKey']

    def leave(self):
        self.api.leaveWorker({'sequence': self.sequence + 1, 'started': []}, workerId=self.id)


def serve(api, step_type, **result):
    """Finishes the only waiting step of a type."""
    worker = Worker(api, step_type)
    step = worker.take()
    worker.report(step, **result)
    worker.leave()
    return step


def detach_new(api, workflow, options='defaults: standard'):
    """Starts a workflow of one step, detaches the step, and returns its key."""
    api.deploy("document: {dsl: '1.0.3', namespace: shop, name: scan, version: '1.0.0',\n"
               f'  metadata: {{pawl: {{{options}}}}}}}\n'
               'do: [{scan: {call: file.scan}}]')
    api.start('scan', workflow)
    worker = Worker(api, 'file.scan')
    key = worker.detach()
    worker.leave()
    return key


def open_task(api, workflow):
    """Starts a workflow of one human task, and returns the task's ID."""
    api.deploy("document: {dsl: '1.0.3', namespace: shop, name: agree, version: '1.0.0'}\n"
               'do: [{ask: {call: pawl.human, with: {title: Agree, groups: [all]}}}]')
    run = api.start('agree', workflow)
    return next(task['id'] for task in api.listHumanTasks()['tasks'] if run in task['id'])


def offer_form(api):
    """Deploys `wish`, whose request form has the fields `what` and `why`."""
    api.deploy("document: {dsl: '1.0.3', namespace: shop, name: wish, version: '1.0.0',\n"
               '  summary: Ask for anything, metadata: {pawl: {request: {outcome: [what]}}}}\n'
               'input: {schema: {document: {properties: {what: {}, why: {}}}}}\n'
               "do: [{grant: {set: '${ . }'}}]")
