"""Turns plans into cases: programs, and the times at which the outside acts on them."""
import itertools
from dataclasses import dataclass, field, replace

from combinations import features
from combinations.features import WRITE, Plan

WORK_MS = 10_000  # of every step and compensation
DELAY_MS = 15_256
OLD, NEW = '1.0.0', '2.0.0'
# The time of an act within a step. Each act adds another power of two, so no two times coincide.
OFFSETS_MS = {'release': 2000, 'signal': 4000, 'send': 4000, 'stop': 5000, 'cancel': 6000}
# Faults that took three features.
TRIPLES = [('child', 'cancel', 'continuation'), ('child', 'timeout', 'continuation'),
           ('child', 'timeout', 'may-fail'), ('commit', 'continuation', 'cancel'),
           ('large-result', 'may-fail', 'limit'), ('may-fail', 'limit', 'child')]
PAIRS = list(itertools.product(features.FEATURES, repeat=2))


@dataclass
class Run:
    """A run that the program can start. A *job* is a start with its continuations."""

    job: str
    index: int
    workflow_id: str
    function: dict
    key: str | None  # of its limit
    parent: Run | None = None
    call: dict | None = None  # the parent's operation
    ops: list = field(default_factory=list)

    @property
    def name(self):
        return f'{self.job}#{self.index}'


@dataclass(frozen=True)
class Case:
    names: tuple[str, ...] = field(compare=False)
    plan: Plan
    moments: tuple[int, ...]  # for each act and stop, the number of steps that have passed


def _length(op):
    """Returns the number of steps for which an operation lasts if nothing disturbs it."""
    if op.child:
        return _duration(op.child)
    return {'step': 1, 'again': 1, 'receive': 2, 'compensate': 2}.get(op.op, 0)


def _duration(plan):
    waits = 2 if plan.is_delayed else plan.is_limited or plan.is_queued
    return waits + sum(_length(op) + op.has_clean_up for op in plan.ops)


class Script:
    """The functions, acts and runs of a case. `prefix` separates it from others in a sandbox."""

    def __init__(self, case, prefix='c'):
        self.functions, self.acts, self.runs = [], [], {}
        self.choices = []  # the number of moments of each act and stop
        self._prefix, self._moments, self._duration = prefix, case.moments, _duration(case.plan)
        self._labels = itertools.count(1)
        self._workflow(case.plan, 0)
        self.acts.sort(key=lambda act: act['at'])

    def _time(self, kind, choices):
        number = len(self.choices)
        self.choices.append(choices)
        moment = self._moments[number] if self._moments else 0
        return moment * WORK_MS + OFFSETS_MS[kind] + 2 ** number

    def _function(self, name, may_fail, **others):
        self.functions.append({'name': name, 'version': OLD, 'mayFail': may_fail} | others)
        return self.functions[-1]

    def _workflow(self, plan, depth, parent=None, call=None):
        """Adds a workflow and its rivals, and returns its first run and that run's input."""
        id, job = f'{self._prefix}-w{depth}', f'w{depth}'
        name = ('job' if plan.may_fail else 'flow') + '-limited' * plan.is_limited
        name += f'-{id}' * ('release' in plan.acts)
        key = id if plan.is_limited else None
        function = self._function(name, plan.may_fail, **({'key': '.team'} if key else {}))

        def rival(role, at, own_id=None, **options):
            run = Run(f'{job}-{role}', 0, own_id or f'{id}-{role}', function, key)
            self._start(run, self._job(run, [WRITE], depth), at, **options)

        if plan.is_limited:
            rival('ahead', 0)
        if plan.is_queued and not parent:
            rival('first', 0, id)
        first = Run(job, 0, id, function, key, parent, call)
        input = self._job(first, plan.ops, depth)
        if not parent:
            options = {'startAt': DELAY_MS} if plan.is_delayed else {}
            self._start(first, input, 0, queues=plan.is_queued, **options)
        if plan.is_limited:
            rival('behind', 1)
        if plan.is_queued:
            rival('last', 1, id, queues=True)

        for kind in plan.acts:
            at = self._time(kind, self._duration)
            if kind == 'release':
                limit = {'key': '.organisation', 'limitFrom': '.plan'} if key else {}
                self._function(name, plan.may_fail, version=NEW, releaseAt=at, **limit)
                rival('old', at + 512)
                rival('new', at + 512, version=NEW)
            elif kind == 'send':
                self._send(id, at)
            else:
                self.acts.append({'act': kind, 'at': at, 'id': id})
        return first, input

    def _send(self, id, at):
        job = f'sender{len(self.choices)}'
        run = Run(job, 0, f'{self._prefix}-{job}', self._function('job', True), None,
                  ops=[{'op': 'send', 'id': id}])
        self.runs[run.name] = run
        self._start(run, {'job': job, 'index': 0, 'do': run.ops}, at, signals=id)

    def _start(self, run, input, at, version=OLD, **options):
        if version == OLD:  # An old client does not know the fields of the new version's limit.
            input = {key: input[key] for key in input if key not in ('organisation', 'plan')}
        self.acts.append({'act': 'start', 'at': at, 'id': run.workflow_id, 'input': input,
                          'function': run.function['name'], 'version': version, **options})

    def _job(self, run, ops, depth):
        """Adds a run and its continuations, and returns its input."""
        self.runs[run.name] = run
        has_compensations = False
        for position, op in enumerate(ops):
            if op.op == 'continue':
                run.ops += [{'op': 'commit'}] * has_compensations
                following = replace(run, index=run.index + 1, ops=[])
                input = self._job(following, ops[position + 1:], depth)
                run.ops.append({'op': 'continue', 'input': input})
                break
            self._operation(run, op, depth)
            has_compensations |= op.kind == 'book'

        limit = {'team': run.key, 'organisation': run.key, 'plan': 1} if run.key else {}
        return {'job': run.job, 'index': run.index, 'do': run.ops, **limit}

    def _step(self, kind, result='ok'):
        label = f'{kind}{next(self._labels)}'
        return {'op': 'step', 'label': label, 'kind': kind, 'result': result}

    def _call(self, link):
        return {'op': 'child', 'label': f'child{next(self._labels)}', 'link': link}

    def _operation(self, run, op, depth):
        match op.op:
            case 'step':
                made = self._step(op.kind, op.result)
            case 'child':
                made = self._call(op.link)
                child, made['input'] = self._workflow(op.child, depth + 1, run, made)
            case 'again':
                made, first = self._call('await'), self.runs[f'w{depth + 1}#0']
                child = replace(first, job=f'{first.job}-again', parent=run, call=made, ops=[])
                made['input'] = self._job(child, [WRITE], depth + 1)
            case 'receive':
                made = {'op': 'receive', 'waitMs': WORK_MS, 'heard': self._step('write'),
                        'missed': self._step('write')}
            case _:
                made = {'op': op.op}

        if made['op'] == 'child':
            made |= {'function': child.function['name'], 'id': child.workflow_id}
        if op.has_clean_up:
            made['cleanUp'] = self._step('clean')
        if op.stop:
            made[op.stop] = self._time('stop', _length(op))
        run.ops.append(made)


def cases(combinations):
    """Returns the cases of these sequences of features. Features that commute share theirs."""
    found = {}
    for names in combinations:
        for plan in features.plans(names):
            choices = Script(Case(names, plan, ())).choices
            for moments in itertools.product(*map(range, choices)):
                found.setdefault(Case(names, plan, moments))
    return list(found)
