"""A worker over HTTP that a case drives step by step."""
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
        report = {'outcome': 'failed' if 'error' in result else 'completed', **result,
                  **{key: step[key] for key in ('fence', 'run', 'step')}}
        self.api.reportSteps({'reports': [report]}, workerId=self.id)

    def leave(self):
        self.api.leaveWorker({'sequence': self.sequence + 1, 'started': []}, workerId=self.id)


def serve(api, step_type, **result):
    """Finishes the only waiting step of a type."""
    worker = Worker(api, step_type)
    step = worker.take()
    worker.report(step, **result)
    worker.leave()
    return step
