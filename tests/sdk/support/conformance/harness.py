"""Runs a scenario on the engine in virtual time. It is the client, and does the declared steps."""
import dataclasses
import enum
import heapq
import itertools
import json

from conformance import peers

FUNCTION = 'program:1.0.0'
DEFINITION = {'document': {'dsl': '1.0.3', 'namespace': 'default', 'name': 'program',
                           'version': '1.0.0', 'metadata': {'pawl': {'defaults': 'safe'}}},
              'do': [{'function': {'call': 'pawl.code'}}]}
JOB = DEFINITION | {'do': [{'function': {'call': 'pawl.code', 'with': {'mayFail': True}}}]}
STEP_MS, SLOW_STEP_MS, STOP_MS, HORIZON_MS = 10, 100_000, 500, 86_400_000
TOO_DEEP = json.loads('[' * 65 + ']' * 65)  # exceeds a limit as 64 MiB do, at a smaller cost


class Fault(enum.Enum):
    """Each happens at every turn, and must not change the outcome."""

    NONE = enum.auto()
    EVICTION = enum.auto()
    LOST_WORKER = enum.auto()  # after it has computed the turn
    STALE_TURN = enum.auto()
    CARRIED_TURN = enum.auto()  # no fault: the reports of steps carry the turns


@dataclasses.dataclass
class Outcome:
    effects: list = dataclasses.field(default_factory=list)
    status: str = 'completed'
    notes: list = dataclasses.field(default_factory=list)
    replies: list = dataclasses.field(default_factory=list)
    listed: list = dataclasses.field(default_factory=list)
    state: object = None


class Run:
    """The workers take the assignments in rotation.

    A cancel arrives at the point `cancel_at`. There is one before each turn, and one after it.
    """

    def __init__(self, build, workers, scenario, fault=Fault.NONE, cancel_at=None, may_fail=False):
        self.points, self.is_cancelled = 0, False
        self.warnings, self.logs = [], []
        self._workers, self._rotation = workers, itertools.cycle(workers)
        self._fault, self._cancel_at, self._faulted = fault, cancel_at, set()
        self._now, self._agenda, self._order = 0, [], itertools.count()
        self._assigned, self._running = {}, {}  # by fence
        self._effects, self._updates, self._labels = [], [], {}

        self._evict()
        with peers.engine(build) as self._engine:
            self._ask('deploy', definition=JOB if may_fail else DEFINITION)
            self._ask('start', definition='program', workflowId='main', input=scenario.program)
            for delay_ms, action, *arguments in scenario.client:
                self._after(delay_ms, getattr(self, f'_{action}'), *arguments)
            self._run_until(self._now + HORIZON_MS)
            self.outcome = self._outcome()
            self.history = self._ask('history', workflowId='main')

    def _ask(self, request, may_fail=False, **members):
        response = self._engine.ask({'request': request, **members})
        assert may_fail or 'error' not in response, (request, response)
        self._now = response['now']
        self._assigned |= {step['fence']: step for step in response['steps']}
        for fence in response['revoked']:
            if step := self._assigned.pop(fence, None):
                self._after(0, self._report, _report_of(step, 'returned'))
            elif step := self._running.pop(fence, None):
                self._after(STOP_MS, self._stop, step)
        return response.get('answer') or response.get('error') or {}

    def _after(self, delay_ms, action, *arguments):
        heapq.heappush(self._agenda, (self._now + delay_ms, next(self._order), action, arguments))

    def _run_until(self, end):
        while self._now < end:
            if self._agenda and self._agenda[0][0] <= self._now:
                _, _, action, arguments = heapq.heappop(self._agenda)
                action(*arguments)
            elif self._assigned:
                self._serve(self._assigned.pop(next(iter(self._assigned))))
            else:
                self._ask('advance', until=self._agenda[0][0] if self._agenda else end)

    def _outcome(self):
        shown = self._ask('show', workflowId='main')
        replies = [self._ask('reply', may_fail=True, **sent) if sent else {}
                   for sent in self._updates]
        listed = [self._labels.get(step.get('key'), step['task'].rpartition('/')[2])
                  for step in shown.get('unknownSteps', [])]
        self.error = shown.get('fault')
        self.incidents = shown.get('incidents', [])
        self.listed_notes = [step.get('note') for step in shown.get('unknownSteps', [])]
        output = shown.get('output') and self._ask('result', workflowId='main')['output']
        return Outcome(self._effects, shown['status'], output or [],
                       [each.get('reply') or each.get('reason') for each in replies],
                       sorted(listed), shown.get('oversizedState') or shown.get('state'))

    # The client. Its requests can fail after an injected cancel.

    def _signal(self, type, data, **options):
        return self._ask('signal', self.is_cancelled, workflowId='main',
                         event={'type': type, 'data': data}, **options)

    def _update(self, type, data):
        sent = self._signal(type, data, reply=True)
        self._updates.append('id' in sent and {key: sent[key] for key in ('run', 'id', 'source')})

    def _publish(self, key, data):
        self._ask('publish', event={'type': 'happened', 'subject': key, 'data': data})

    def _control(self, action):
        self._ask('control', self.is_cancelled, workflowId='main', action=action)

    def _accept(self):
        self._ask('control', self.is_cancelled, workflowId='main', action='retry', accept=True)

    def _pass_point(self):
        if self.points == self._cancel_at:
            answer = self._ask('control', may_fail=True, workflowId='main', action='cancel')
            self.is_cancelled = 'code' not in answer
        self.points += 1

    # The function's workers

    def _evict(self):
        for worker in self._workers:
            worker.ask({'request': 'evict'})

    def _call(self, request, step, **members):
        """Return the worker and its report."""
        if self._fault is Fault.EVICTION:
            self._evict()
        worker = next(self._rotation)
        answer = worker.ask({'request': request, 'step': step, **members})
        while 'read' in answer:
            held = {key: step[key] for key in ('fence', 'run', 'step', 'rules') if key in step}
            answer = worker.ask(self._ask('turns', after=answer['read'], **held))

        self.warnings += answer.get('warnings', [])
        self.logs += answer.get('logs', [])
        return worker, answer['report']

    def _report(self, report):
        answer = self._ask('report', may_fail=True, report=report)
        assert answer.get('code', 'OK') in ('OK', 'STALE'), answer
        return answer.get('turn') == 'accepted'

    def _decide(self, worker, report, is_accepted):
        if 'turn' in report:
            worker.ask({'request': 'verdict', 'fence': report['fence'], 'accepted': is_accepted})

    def _take_turn(self, step):
        worker, report = self._call('turn', step)
        self._pass_point()

        turn = step['run'], step['input']['turn']
        fault = self._fault if turn not in self._faulted else Fault.NONE
        self._faulted.add(turn)
        if fault is Fault.LOST_WORKER:
            self._ask('lose', fence=step['fence'])
            self._decide(worker, report, False)
            self._evict()
        else:
            if fault is Fault.STALE_TURN and 'turn' in report:
                report['turn']['number'] += 1
            self._decide(worker, report, self._report(report))
        self._after(1, self._pass_point)

    # Steps

    def _serve(self, step):
        if step['type'] == 'undo':
            label = f'undo {step["input"]["output"]}'
        elif step['type'] != FUNCTION:
            label = step['input']
        elif 'inline' in step['input']:
            label = self._call('inline', step)[1]['output']
        else:
            return self._take_turn(step)

        self._labels[step['idempotencyKey']] = label
        self._running[step['fence']] = step
        return self._after(SLOW_STEP_MS if label.startswith('slow') else STEP_MS,
                           self._finish, step, label)

    def _finish(self, step, label):
        if not self._running.pop(step['fence'], None):
            return
        if label.startswith('bad') or (label.startswith('flaky') and step['attempt'] == 1):
            error = {'type': 'runtime', 'status': 400 if label.startswith('bad') else 503,
                     'effect': 'none', 'title': 'KeyError', 'detail': "'customer'"}
            self._report(_report_of(step, 'failed', error=error))
            return

        self._effects.append(label)
        if label in ('unknown', 'done'):
            error = {'type': 'runtime', 'status': 503, 'effect': label}
            self._report(_report_of(step, 'failed', error=error))
        elif label == 'huge':
            self._report(_report_of(step, 'completed', output=TOO_DEEP))
        elif self._fault is Fault.CARRIED_TURN and step['type'] != 'undo':
            worker, report = self._call('carry', step, output=label, at=self._now)
            self._decide(worker, report, self._report(report))
        else:
            self._report(_report_of(step, 'completed', output=label))

    def _stop(self, step):
        label = self._labels[step['idempotencyKey']]
        self._effects.append(f'stopped {label}')
        stated = {'effect': 'done'} if label == 'slow done' else {}
        self._report(_report_of(step, 'failed', error={'type': 'runtime', 'status': 500, **stated}))


def _report_of(step, outcome, **members):
    return {key: step[key] for key in ('fence', 'run', 'step')} | {'outcome': outcome, **members}
