"""What follows from a program and its books, without asking pawl."""
import itertools
import math

from combinations.books import FINISHED, name_of

STOPS = ('cancelMs', 'withinMs', 'timeoutMs')


def stop_of(op):
    return next((op[key] for key in STOPS if key in op), None)


def steps_of(op):
    parts = (op, op.get('heard'), op.get('missed'), op.get('cleanUp'))
    return [each for each in parts if each and each['op'] == 'step']


class Facts:
    def __init__(self, script, books):
        self.script, self.books, self.runs = script, books, list(script.runs.values())
        self.steps = {step['label']: step for run in self.runs for op in run.ops
                      for step in steps_of(op)}
        self.work = {work.label: work for work in books.works}

    def status(self, run):
        ending = self.books.endings.get(run.name)
        return ending and ending.status

    def is_finished(self, run):
        return self.status(run) in FINISHED

    def kind(self, work):
        return 'undo' if work.label.startswith('undo ') else self.steps[work.label]['kind']

    def job(self, name):
        return [run for run in self.runs if run.job == name]

    def children(self, run):
        """Returns the runs that this one awaits."""
        return [each for each in self.runs if each.parent is run and each.call['link'] != 'detach']

    def family(self, run):
        return [run, *(each for child in self.children(run) for each in self.family(child))]

    def ancestry(self, run):
        is_awaited = run.parent and run.call['link'] != 'detach'
        return [run, *(self.ancestry(run.parent) if is_awaited else ())]

    def works(self, *runs):
        names = {run.name for run in runs}
        return [work for work in self.books.works if work.run in names]

    def commits(self, *runs):
        return [work for work in self.works(*runs) if self.kind(work) == 'commit']

    def cancels(self, run):
        """Returns when clients, or a parent's timeout or cancel, have addressed the run's job."""
        names = [other.name for other in self.job(run.job)]
        times = [each.at for each in self.books.requests
                 if each.act == 'cancel' and each.run in names]
        asked = self.books.asked.get(f'{run.job}#0')
        if run.call and stop_of(run.call) and asked is not None:
            times.append(asked + stop_of(run.call))
        return times

    def is_past_commit(self, run, time):
        return (any(work.begin < time for work in self.commits(run))
                or any(child.call['link'] == 'commit' and self.is_past_commit(child, time)
                       for child in self.children(run)))

    def cancelled_at(self, run):
        """Returns the time from which the run must only clean up, which can be infinite."""
        times = self.cancels(run)
        if run.parent:
            inherited = self.cancelled_at(run.parent)
            if (run.call['link'] != 'detach'
                    or self.books.asked.get(f'{run.job}#0', math.inf) >= inherited):
                times.append(inherited)
        time = min(times, default=math.inf)
        return math.inf if self.is_past_commit(run, time) else time

    def is_interrupted(self, work):
        """Whether the function has lost the result of a step that has begun."""
        step, run = self.steps[work.label], self.script.runs[work.run]
        if 'timeoutMs' not in step:
            return work.is_revoked or stop_of(step) is not None
        # No program catches this timeout. A late result answers its incident.
        return not self._has_reached(run.ops[run.ops.index(step) + 1:])

    def failures(self, run, results=('fail', 'excessive', 'cut')):
        """Returns the labels of the operations that can have given the function an error."""
        found = [work.label for work in self.works(run) if self.kind(work) != 'undo'
                 and (self.steps[work.label]['result'] in results
                      or 'timeoutMs' in self.steps[work.label])]
        for child in self.children(run):
            is_cancelled = any(each.act == 'cancel' and each.run == child.name
                               for each in self.books.requests)
            if child.name in self.books.asked and (
                    'timeoutMs' in child.call or is_cancelled or self.failures(child)):
                found.append(child.call['label'])
        return found + ['send' for op in run.ops if op['op'] == 'send']

    def is_final(self, run, work, time=math.inf):
        """Whether a commit of the run or an ancestor has covered this work by then."""
        label = work.label
        for owner in self.ancestry(run):
            if any(work.end <= each.begin and each.end <= time
                   for each in self.commits(*self.family(owner))):
                return True

            rest = itertools.dropwhile(lambda op, label=label: op.get('label') != label, owner.ops)
            later = itertools.dropwhile(lambda op: op['op'] not in ('commit', 'continue'), rest)
            if self._has_reached(list(later), time) and (owner is run or not self.is_cut(run)):
                return True
            label = owner.call and owner.call['label']
        return False

    def is_cut(self, run):
        """Whether a cancel has come before the end of the run's work. Such a child compensates by
        itself, and one that has completed only together with its parent."""
        return any(self.cancelled_at(run) < work.end for work in self.works(*self.family(run))
                   if self.kind(work) != 'undo')

    def _has_reached(self, ops, time=math.inf):
        """Whether the books show that one of these operations has begun by then."""
        times = [self.work[step['label']].begin for op in ops for step in steps_of(op)
                 if step['label'] in self.work]
        times += [self.books.asked[name] for op in ops
                  if 'input' in op and (name := name_of(op['input'])) in self.books.asked]
        return any(each <= time for each in times)
