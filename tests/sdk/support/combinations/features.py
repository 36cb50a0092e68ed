"""The features. Each takes the plan of a workflow, and returns its variants with that feature."""
from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Op:
    op: str  # step, child, again, receive, continue, commit or compensate
    kind: str = 'write'  # of a step; README.md lists the kinds
    result: str = 'ok'  # of a step: ok, fail, large, excessive or cut
    child: Plan | None = None
    link: str = 'await'  # of a child: await, commit or detach
    is_focus: bool = False  # the operation that timeouts and options apply to
    has_clean_up: bool = False
    stop: str | None = None  # the member that has the time of its timeout or cancel


@dataclass(frozen=True)
class Plan:
    """A workflow. The operations after a `continue` belong to its next run."""

    ops: tuple[Op, ...]
    acts: tuple[str, ...] = ()  # what the outside does to it: cancel, signal, send or release
    may_fail: bool = False
    is_limited: bool = False
    is_queued: bool = False
    is_delayed: bool = False

    @property
    def focus(self):
        return next(op for op in self.ops if op.is_focus)

    def before(self, *ops):
        return replace(self, ops=ops + self.ops)

    def after(self, *ops):
        return replace(self, ops=self.ops + ops)

    def acted_on(self, act):
        return replace(self, acts=tuple(sorted((*self.acts, act))))

    def focused(self, **changes):
        return replace(self, ops=tuple(replace(op, **changes) if op.is_focus else op
                                       for op in self.ops))

    def with_step(self, **changes):
        """Changes the focus if that is a step."""
        return [self.focused(**changes)] if self.focus.op == 'step' else []

    def behind_focus(self, op):
        position = self.ops.index(self.focus) + 1
        return replace(self, ops=(*self.ops[:position], op, *self.ops[position:]))

    def stopped(self, member):
        """A function that stops its child and goes on uses the child's ID again."""
        if self.focus.stop or self.focus.link == 'detach':
            return []
        plan, child = self.focused(stop=member), self.focus.child
        is_reused = child and not child.is_queued and member != 'timeoutMs'
        return [plan.behind_focus(Op('again')) if is_reused else plan]

    def commits(self):
        return any(op.kind == 'commit' or op.link == 'commit' for op in self.ops)


WRITE, BOOK, SHIP = Op('step'), Op('step', 'book'), Op('step', 'commit')
PLAIN = Plan((Op('step', is_focus=True), WRITE))
# Differs from PLAIN only if something interrupts it.
GUARDED = Plan((Op('step', 'render', is_focus=True, has_clean_up=True), WRITE))


def child(plan):
    # Only a client can delay a start.
    call = Op('child', child=replace(plan, is_delayed=False), is_focus=True)
    calls = [replace(call, has_clean_up=True), replace(call, link='detach')]
    if plan.commits():
        calls.append(replace(call, link='commit'))
    return [Plan((each, WRITE), is_delayed=plan.is_delayed) for each in calls]


def continuation(plan):
    found = [plan.before(WRITE, Op('continue')), plan.behind_focus(Op('continue'))]
    return found if plan.ops[-1] == WRITE else [*found, plan.after(Op('continue'), WRITE)]


def cancel(plan):
    return [plan.acted_on('cancel'), *plan.stopped('cancelMs')]


def timeout(plan):
    return plan.stopped('withinMs') + plan.stopped('timeoutMs')


def commit(plan):
    return [plan.before(SHIP), plan.after(SHIP), plan.after(Op('commit'), WRITE),
            *plan.with_step(kind='commit')]


def compensation(plan):
    return [plan.before(BOOK), plan.before(BOOK).after(BOOK, Op('compensate')),
            *plan.with_step(kind='book')]


def may_fail(plan):
    job = replace(plan, may_fail=True)
    return [job, job.after(Op('step', result='fail'))]


def signal(plan):
    return [plan.before(Op('receive')).acted_on('send'),
            plan.after(Op('receive')).acted_on('signal')]


def large_result(plan):
    return [plan.after(Op('step', 'payout', 'excessive')), plan.after(Op('step', result='cut')),
            plan.after(Op('step', 'book', 'large')), *plan.with_step(result='excessive')]


FEATURES = {
    'child': child,
    'continuation': continuation,
    'cancel': cancel,
    'timeout': timeout,
    'commit': commit,
    'compensation': compensation,
    'may-fail': may_fail,
    'limit': lambda plan: [replace(plan, is_limited=True)],
    'queue': lambda plan: [replace(plan, is_queued=True)],
    'delayed-start': lambda plan: [replace(plan, is_delayed=True)],
    'signal': signal,
    'large-result': large_result,
    'release': lambda plan: [plan if 'release' in plan.acts else plan.acted_on('release')],
}


def _has_free_ids(plan, is_immediate=True):
    """A start that queues for the ID of a child must find the child there. Otherwise it takes the
    ID, and the child fails with 409 as it should."""
    is_immediate &= not (plan.is_delayed or plan.is_limited or plan.is_queued)
    for position, op in enumerate(plan.ops):
        is_first = is_immediate and position == 0
        if op.child and op.child.is_queued and not is_first:
            return False
        if op.child and not _has_free_ids(op.child, is_first):
            return False
    return True


def plans(names):
    """Applies the features from the first, which is the innermost, to the last."""
    found = [PLAIN, GUARDED] if {'cancel', 'timeout'} & set(names) else [PLAIN]
    for name in names:
        found = [variant for plan in found for variant in FEATURES[name](plan)]
    return list(filter(_has_free_ids, found))
