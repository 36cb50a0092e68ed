"""Stands between a sandbox and the real `pawl def simulate`, and keeps the books.

The link is the world that a sandbox does not have. It holds each step while its service works, so
that steps take the same time in every SDK. It delays the deployment of a release, marks the starts
that queue, and reads what an operator would see. Everything else passes unchanged.
"""
import json
import pickle
import subprocess
import sys

from combinations.books import FINISHED, Books, Ending, Request, Work, name_of
from combinations.cases import WORK_MS

START_MS = 1_767_225_600_000
CASE_MS = 3_600_000  # longer than any bound of the engine
STOP_MS = 2000  # for which a revoked `render` goes on; the other services cannot be interrupted
STOPPED = {'title': 'Step cancelled', 'status': 500, 'effect': 'unknown'}
UNDELIVERABLE = {'title': 'Undeliverable result', 'status': 500, 'effect': 'done',
                 'retryable': False}
ERRORS = {'fail': {'title': 'Declined', 'status': 400, 'effect': 'none'}, 'cut': UNDELIVERABLE}
TOO_DEEP = json.loads('[' * 65 + ']' * 65)  # exceeds a limit as 64 MiB do, at a smaller cost


class Link:
    def __init__(self, program, batch):
        self.engine = subprocess.Popen([program, 'def', 'simulate'], stdin=subprocess.PIPE,
                                       stdout=subprocess.PIPE)
        self.batch, self.closed, self.books = batch, [], Books()
        self.now, self.news = 0, {'steps': [], 'revoked': []}
        self.names = {}  # of the current case's runs, by their IDs
        self.held = {}  # the assignment and the work, by fence
        self.releases = []  # the time and the request
        self.settings = set()

    @property
    def time(self):
        return self.now - len(self.closed) * CASE_MS

    def ask(self, request, line=None):
        self.engine.stdin.write(line or json.dumps(request).encode() + b'\n')
        self.engine.stdin.flush()
        response = json.loads(self.engine.stdout.readline())
        self.now = response['now'] - START_MS
        for step in response['steps']:
            self._assign(step)
        for fence in response['revoked']:
            self._revoke(fence)
        return response

    def _show(self, **target):
        shown = self.ask({'request': 'show', **target}).get('answer')
        if shown:
            self.names[shown['run']] = name_of(shown['input'])
        return shown

    def _assign(self, step):
        if step['run'] not in self.names:
            self._show(run=step['run'])
        if step['type'] not in ('work', 'undo'):
            self.news['steps'].append(step)
            return

        input, run = step['input'], self.names[step['run']]
        if step['type'] == 'undo':
            work = Work(f'undo {input["input"]["label"]}', run, self.time, self.time + WORK_MS)
        else:
            work = Work(input['label'], run, self.time, self.time + WORK_MS,
                        is_done=input['result'] != 'fail', version=input['version'])
        self.books.works.append(work)
        self.held[step['fence']] = step, work

    def _revoke(self, fence):
        if fence not in self.held:
            self.news['revoked'].append(fence)
            return
        step, work = self.held[fence]
        work.is_revoked = True
        if step['input'].get('kind') == 'render' and self.time + STOP_MS < work.end:
            work.end, work.is_done = self.time + STOP_MS, False

    def _finish(self, fence):
        """The SDK's handler produces the result, unless it would have to see a revocation."""
        step, work = self.held.pop(fence)
        result = step['input'].get('result', 'ok')
        if not work.is_revoked and result != 'excessive':
            self.news['steps'].append(step)
            return

        report = {key: step[key] for key in ('fence', 'run', 'step')}
        if result == 'excessive' and work.is_done:
            report['output'] = TOO_DEEP
        error = ERRORS.get(result) if work.is_done or result == 'fail' else STOPPED
        report |= {'outcome': 'failed', 'error': error} if error else {'outcome': 'completed'}
        self.ask({'request': 'report', 'report': report})

    def _deploy(self, request):
        definition = request['definition']
        definition = json.loads(definition) if isinstance(definition, str) else definition
        document = definition['document']
        self.settings |= {f'document.{key}' for key in document['metadata']['pawl']}
        self.settings |= {f'with.{key}' for key in definition['do'][0]['function']['with']}

        for function in self.batch['functions']:
            if ('releaseAt' in function and function['name'] == document['name']
                    and function['version'] == document['version']):
                self.releases.append((function['releaseAt'], request))
                return {'answer': None}
        return self.ask(request)

    def _addressee(self, act, id):
        """A cancel also reaches a run that has failed."""
        shown = self._show(workflowId=id)
        is_reached = shown and (shown['status'] not in FINISHED
                                or (act, shown['status']) == ('cancel', 'faulted'))
        return name_of(shown['input']) if is_reached else None

    def _start(self, request):
        name = name_of(request['input'])
        act = next(each for each in self.batch['acts'] if each['at'] == self.now
                   and each['act'] == 'start' and name_of(each['input']) == name)
        if 'signals' in act:
            addressee = self._addressee('signal', act['signals'])
            self.books.requests.append(Request('signal', self.time, addressee))
        if act.get('queues'):
            request['onConflict'] = 'queue'
        self.books.commands |= {f'start.{key}' for key in request}

        response = self._request('start', name, request)
        if 'answer' in response:
            self.books.asked[name] = self.time
            self.names[response['answer']['run']] = name
        return response

    def _request(self, act, run, request):
        self.books.requests.append(noted := Request(act, self.time, run))
        response = self.ask(request)
        if error := response.get('error'):
            noted.rejection = error.get('reason') or error['code']
        return response

    def _report(self, request, line):
        response = self.ask(request, line)
        if (response.get('answer') or {}).get('turn') == 'accepted':
            for event in request['report']['turn']['events']:
                if command := event.get('command'):
                    self.books.commands |= {command, *(f'{command}.{key}' for key in event)}
                if command in ('child', 'continue'):
                    self.books.asked[name_of(event.get('arguments') or event['value'])] = self.time
        return response

    def _advance(self, request):
        base = self.now - self.time
        until = min(request['until'] - START_MS, base + CASE_MS, *(at for at, _ in self.releases),
                    *(base + work.end for _, work in self.held.values()))
        response = self.ask(request | {'until': START_MS + until})
        for fence in [fence for fence, (_, work) in self.held.items() if work.end <= self.time]:
            self._finish(fence)
        for release in [each for each in self.releases if each[0] <= self.now]:
            self.releases.remove(release)
            assert 'error' not in (deployed := self.ask(release[1])), deployed
        if self.time == CASE_MS:
            self._close_case()
        return response

    def _close_case(self):
        for id in self.batch['ids'][len(self.closed)]:
            self._show(workflowId=id)
        for run, name in list(self.names.items()):
            self.books.endings[name] = _ending(self._show(run=run))
        self.books.commands |= self.settings
        self.closed.append(self.books)
        self.books, self.names = Books(), {}

    def answer(self, line):
        request = json.loads(line)
        match request['request']:
            case 'deploy':
                response = self._deploy(request)
            case 'start':
                response = self._start(request)
            case 'control' | 'signal':
                act = request.get('action', 'signal')
                response = self._request(act, self._addressee(act, request['workflowId']), request)
            case 'report':
                response = self._report(request, line)
            case 'advance':
                response = self._advance(request)
            case _:
                response = self.ask(request, line)
        news, self.news = self.news, {'steps': [], 'revoked': []}
        return response | news | {'now': START_MS + self.now, 'tasks': []}


def _ending(shown):
    incidents = [f'{each["kind"]} at {each["task"]}: {each["detail"]}'
                 for each in shown['incidents'] if 'resolvedAt' not in each]
    ending = Ending(shown['status'], calls=incidents, has_incident=bool(incidents))
    for each in shown.get('unknownSteps', []):
        listed = ending.notes if 'note' in each else ending.calls
        listed.append(f'{each.get("note") or each.get("cause") or "unknown"} at {each["task"]}')
    if shown['status'] == 'faulted':
        ending.calls += [f'pending compensation at {each["task"]}'
                         for each in shown['compensations']]
    return ending


def main(program, folder):
    """Serves the batch in `folder`. Some sandboxes kill their engine, so it does not wait for the
    end of its input before it writes the books."""
    link = Link(program, json.loads((folder / 'batch.json').read_text()))
    while len(link.closed) < len(link.batch['ids']) and (line := sys.stdin.buffer.readline()):
        response = link.answer(line)
        if len(link.closed) == len(link.batch['ids']):
            link.engine.communicate()
            (folder / 'books.pickle').write_bytes(pickle.dumps(link.closed))
        print(json.dumps(response), flush=True)
    sys.stdin.buffer.read()
