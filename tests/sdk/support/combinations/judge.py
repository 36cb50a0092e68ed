"""The rules that the books of every case must satisfy. Each yields its complaints."""
import collections
import itertools
import math

from combinations.books import name_of
from combinations.cases import NEW, OLD
from combinations.facts import Facts, steps_of, stop_of

LATE_MS = 290_000  # No case has this much work, and each bound on a wait of the engine is longer.


def _calls(facts, run):
    return [call for each in facts.ancestry(run) if each.name in facts.books.endings
            for call in facts.books.endings[each.name].calls]


def _is_named(facts, run, work, or_noted=False):
    ending = facts.books.endings[run.name]
    entries = _calls(facts, run) + ending.notes * or_noted
    return ending.has_incident or any(entry.endswith(f'/{work.label}') for entry in entries)


def _is_reversed(facts, run, work):
    """A run's own `compensate` does not concern the steps that follow it."""
    step = facts.steps[work.label]
    later = run.ops[run.ops.index(step):] if step in run.ops else run.ops
    return any(facts.is_finished(each)
               and (facts.status(each) != 'completed'
                    or {'op': 'compensate'} in (later if each is run else each.ops))
               for each in facts.ancestry(run))


def effects(facts):
    """Every effect is kept, compensated afterwards or named."""
    for run in filter(facts.is_finished, facts.runs):
        for work in facts.works(run):
            kind = facts.kind(work)
            if kind in ('undo', 'render') or not work.is_done or f'undo {work.label}' in facts.work:
                continue
            is_lost = facts.is_interrupted(work) or facts.steps[work.label]['result'] == 'excessive'
            if kind in ('write', 'clean'):
                is_fine = (not is_lost or run.function['mayFail']
                           or _is_named(facts, run, work, or_noted=True))
            else:
                is_unwanted = (kind == 'book' and _is_reversed(facts, run, work)
                               and not facts.is_final(run, work))
                is_fine = not (is_lost or is_unwanted) or _is_named(facts, run, work)
            if not is_fine:
                yield f'{work.label} stands, and nothing names it'


def compensations(facts):
    """Only unwanted work is compensated: afterwards, one at a time, and in reverse order."""
    for run in facts.runs:
        undos = [work for work in facts.works(run) if facts.kind(work) == 'undo']
        originals = [facts.work.get(undo.label.removeprefix('undo ')) for undo in undos]
        for undo, work in zip(undos, originals, strict=True):
            is_wanted = not any({'op': 'compensate'} in each.ops or facts.failures(each)
                                or facts.cancelled_at(each) <= undo.begin
                                for each in facts.ancestry(run))
            if not work or not work.is_done or undo.begin < work.end:
                yield f'{undo.label} precedes its effect'
            elif is_wanted or facts.is_final(run, work, undo.begin):
                yield f'{undo.label} reverses work that must be kept'
        for (first, one), (second, other) in itertools.pairwise(zip(undos, originals, strict=True)):
            if second.begin < first.end:
                yield f'{second.label} overlaps {first.label}'
            elif one and other and one.end < other.end <= first.begin:
                yield f'{first.label} precedes {second.label}'


def clean_ups(facts):
    """A clean-up happens, but only after the work or the child that it follows has stopped."""
    for run in facts.runs:
        for child in facts.children(run):
            asked = facts.books.asked.get(f'{child.job}#0', math.inf)
            later = [work for work in facts.works(*facts.job(run.job)) if work.begin >= asked]
            for own, other in itertools.product(later, facts.works(*facts.family(child))):
                is_recalled = (facts.kind(other) == 'undo' and own.begin < other.begin
                               and not facts.is_cut(child))
                if own.begin < other.end and _is_awaited(facts, other) and not is_recalled:
                    yield f'{own.label} begins before {other.label} of its child has ended'

        for op in (op for op in run.ops if 'cleanUp' in op):
            work, clean = facts.work.get(op['label']), facts.work.get(op['cleanUp']['label'])
            has_begun = work or ('input' in op and name_of(op['input']) in facts.books.asked)
            is_settled = (clean and not clean.is_revoked) or _gave_up_clean_up(facts, run)
            if has_begun and facts.is_finished(run) and not is_settled:
                yield f'{op["label"]} has no clean-up'
            if work and clean and clean.begin < work.end and _waits_for_stop(op):
                yield f'{clean.label} begins before {work.label} has ended'


def _gave_up_clean_up(facts, run):
    """A clean-up that waits for an operator when the cancel arrives lasts until `cleanUpMs`, and is
    then named. The rule `calls` demands a reason for that."""
    return any(call.endswith('/clean-up') for call in _calls(facts, run))


def _waits_for_stop(step):
    """That option does not apply to the step's own timeout."""
    return step['kind'] == 'render' and 'timeoutMs' not in step


def _is_awaited(facts, work):
    """A run ends before the handler of a revoked step does, unless it waits for that."""
    return not work.is_revoked or _waits_for_stop(facts.steps.get(work.label, {'kind': 'undo'}))


def _overlaps(facts, holders, counts_revoked=True):
    """A job does not wait for a step that it has revoked itself."""
    spans = []
    for name, runs in holders.items():
        works = facts.works(*(each for run in runs for each in facts.family(run)))
        if works := [work for work in works if counts_revoked or _is_awaited(facts, work)]:
            spans.append((min(work.begin for work in works), max(work.end for work in works), name,
                          runs[0].job))
    for first, second in itertools.combinations(sorted(spans), 2):
        if second[0] < first[1] and first[3] != second[3]:
            yield f'{second[2]} works while {first[2]} does'


def _overtaken(facts, starts):
    begins = [(works[0].begin, act['input']['job']) for act in starts
              if (works := facts.works(*facts.family(facts.job(act['input']['job'])[0])))]
    for first, second in itertools.pairwise(begins):
        if second[0] < first[0]:
            yield f'{second[1]} overtakes {first[1]}'


def _starts(facts):
    return [act for act in facts.script.acts if act['act'] == 'start']


def limits(facts):
    """The jobs of a key work one at a time, in the order in which they have become due."""
    ids = collections.Counter(act['id'] for act in _starts(facts))
    for key in {run.key for run in facts.runs} - {None}:
        runs = [run for run in facts.runs if run.key == key]
        # A continuation that queues for its ID gives up its slot.
        yield from _overlaps(facts, {run.name: [run] for run in runs}
                             if any(act.get('queues') for act in _starts(facts))
                             else {run.job: facts.job(run.job) for run in runs})
        starts = [act for act in _starts(facts)
                  if act['input'].get('team') == key and ids[act['id']] == 1]
        yield from _overtaken(facts, sorted(starts, key=lambda act: act.get('startAt', act['at'])))


def queues(facts):
    """The runs of an ID work one at a time, in the order of their starts. Only a queued start also
    waits for revoked steps."""
    for id in {run.workflow_id for run in facts.runs}:
        holders = {run.name: [run] for run in facts.runs if run.workflow_id == id}
        starts = [act for act in _starts(facts) if act['id'] == id]
        yield from _overlaps(facts, holders, any(act.get('queues') for act in starts))
        yield from _overtaken(facts, starts)


def cancels(facts):
    """After a cancel, a run only cleans up. One that has committed finishes, but is the last."""
    for run in facts.runs:
        time, works = facts.cancelled_at(run), facts.works(run)
        for work in works:
            if work.begin >= time and facts.kind(work) not in ('clean', 'undo'):
                yield f'{work.label} begins after the cancel'
        if facts.status(run) == 'completed' and any(
                work.begin < time < work.end and not stop_of(facts.steps.get(work.label, {}))
                for work in works):
            yield f'{run.name} completes despite the cancel'
    for request in facts.books.requests:
        run = facts.script.runs.get(request.run)
        if request.act == 'cancel' and request.rejection and run and not facts.failures(run):
            is_first = request.at == min(facts.cancels(run))
            if is_first and facts.cancelled_at(run) == request.at:
                yield f'the cancel of {run.name} is rejected with {request.rejection}'


def times(facts):
    """Nothing happens before its time, and nothing waits for a bound to expire."""
    for act in _starts(facts):
        runs = [each for run in facts.job(act['input']['job']) for each in facts.family(run)]
        for work in facts.works(*runs):
            if work.begin < act.get('startAt', act['at']):
                yield f'{work.label} begins before its start is due'
    if not any(_gave_up_clean_up(facts, run) for run in facts.runs):
        yield from (f'{work.label} has waited needlessly' for work in facts.books.works
                    if work.end > LATE_MS)


def signals(facts):
    """A function hears each signal that has come in time, and no other."""
    for job in {run.job for run in facts.runs}:
        names = [run.name for run in facts.job(job)]
        sent = [each.at for each in facts.books.requests
                if each.act == 'signal' and each.run in names]
        for op in (op for run in facts.job(job) for op in run.ops if op['op'] == 'receive'):
            if heard := facts.work.get(op['heard']['label']):
                if not sent or sent.pop(0) > heard.begin:
                    yield f'{heard.label} precedes its signal'
            elif (missed := facts.work.get(op['missed']['label'])) and sent:
                if sent[0] < missed.begin:
                    yield f'{job} has missed its signal'


def versions(facts):
    """A run has the version of its start. A child or a continuation starts the latest one."""
    stated = {name_of(act['input']): act['version'] for act in _starts(facts)}
    releases = {each['name']: each['releaseAt'] for each in facts.script.functions
                if 'releaseAt' in each}
    for run in facts.runs:
        works = [work for work in facts.works(run) if work.version]
        if not works:
            continue
        release = releases.get(run.function['name'], math.inf)
        if run.name in stated:
            expected = stated[run.name]
        elif facts.books.asked[run.name] > release:
            expected = NEW
        else:
            expected = OLD if works[0].begin < release else works[0].version
        if {work.version for work in works} != {expected}:
            yield f'{run.name} does not have the version {expected}'


def _omitted(facts, run):
    for op in run.ops:
        if op['op'] in ('child', 'continue'):
            is_begun = name_of(op['input']) in facts.books.asked
        else:
            steps = [step for step in steps_of(op) if step['kind'] != 'clean']
            is_begun = not steps or any(step['label'] in facts.work for step in steps)
        if not is_begun:
            yield op.get('label', op['op'])


def progress(facts):
    """Every start is accepted, and does all its work once, unless something has stopped it."""
    books = facts.books
    yield from (f'the start of {each.run} is rejected with {each.rejection}'
                for each in books.requests if each.act == 'start' and each.rejection)
    yield from (f'{label} is repeated' for label, count
                in collections.Counter(work.label for work in books.works).items() if count > 1)

    is_blocked = any(ending.has_incident for ending in books.endings.values())
    for run in (run for run in facts.runs if run.name in books.asked):
        status, omitted = facts.status(run), list(_omitted(facts, run))
        is_addressed = any(facts.cancels(each) for each in facts.ancestry(run))
        if status == 'completed':
            has_failed = any(label in facts.steps and not stop_of(facts.steps[label])
                             for label in facts.failures(run, ['fail', 'excessive']))
            if omitted or has_failed:
                yield f'{run.name} completes without its work'
        elif status == 'faulted':
            if not facts.failures(run):
                yield f'{run.name} fails without a cause'
        elif status == 'cancelled' or (status is None and is_addressed):
            has_committed = any(not facts.is_interrupted(work) for work in facts.commits(run))
            if not is_addressed:
                yield f'{run.name} is cancelled without a cause'
            elif has_committed and omitted and not facts.failures(run):
                yield f'{run.name} has committed, and omits {omitted[0]}'
        elif not is_blocked:
            yield f'{run.name} is stuck'


def _needs_operator(facts, run):
    """Whether the books of this run alone show something that only a person can decide."""
    failures = facts.failures(run)
    if failures and not run.function['mayFail']:
        return True

    for work in facts.works(run):
        kind = facts.kind(work)
        if kind in ('undo', 'render') or f'undo {work.label}' in facts.work:
            continue
        is_lost = facts.is_interrupted(work) or work.label in failures
        if is_lost and (kind in ('book', 'commit', 'payout') or not run.function['mayFail']):
            return True

    # The run gives up, although the point of no return has passed.
    if not (commits := facts.commits(*facts.family(run))):
        return False
    is_reversed = failures or facts.cancelled_at(run) < math.inf
    return bool({'op': 'compensate'} in run.ops or (failures and facts.commits(run))
                or any(child.call['link'] == 'commit' and (failures or stop_of(child.call))
                       for child in facts.children(run))
                or is_reversed and any(facts.kind(work) == 'book' and work.end <= commits[-1].begin
                                       for work in facts.works(run)))


def calls(facts):
    """pawl calls an operator only if the books show a reason."""
    for run in facts.runs:
        ending = facts.books.endings.get(run.name)
        related = [each for earlier in facts.job(run.job)[:run.index + 1]
                   for each in facts.family(earlier)]
        if ending and ending.calls and not any(_needs_operator(facts, each) for each in related):
            yield f'{run.name} needlessly calls an operator: {ending.calls[0]}'


RULES = (effects, compensations, clean_ups, limits, queues, cancels, times, signals, versions,
         progress, calls)


def complaints(script, books):
    facts = Facts(script, books)
    return [f'{rule.__name__}: {text}' for rule in RULES for text in rule(facts)]
