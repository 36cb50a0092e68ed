"""The service that every scenario calls. It fails on request, and keeps books of what it got."""

import collections
import threading

from stub import Stub

JSON = {'Content-Type': 'application/json'}
OK = (200, {}, {'ok': True})

# libcurl repeats a request that is lost on a reused connection, and reuse depends on timing.
CLOSE = {'Connection': 'close'}

# The answer to the first request of a scenario. Later ones succeed.
FAULTS = {
    'ok': OK,
    'empty': (204, {}, ''),
    'garbled': (200, JSON, '{"ok": tr'),
    'lost': None,
    **{str(status): (status, {}, 'no') for status in (400, 408, 409, 429, 500, 503)},
    **{str(status): (status, {}, '') for status in (301, 302, 303, 307)},
}

OPENAPI = {
    'openapi': '3.0.3', 'info': {'title': 'notes', 'version': '1'}, 'servers': [{'url': '/'}],
    'paths': {'/work': {'post': {
        'operationId': 'note', 'responses': {'200': {'description': 'stored'}},
        'parameters': [{'name': name, 'in': 'query', 'schema': {'type': 'string'}}
                       for name in ('id', 'fault')],
        'requestBody': {'content': {'application/json': {'schema': {
            'type': 'object', 'properties': {'body': {'type': 'string'}}}}}}}}},
}


class Service:
    """Each request names its scenario in the query parameter `id`."""

    def __init__(self, test):
        self.requests = collections.defaultdict(list)
        self.release = threading.Event()
        answers = {'/work': self._work, '/program': self._program, '/held': self._hold,
                   '/moved': lambda _: OK, '/undo': lambda _: OK}
        self.stub = Stub({'/openapi.json': lambda _: (200, CLOSE, OPENAPI),
                          **{path: self._booking(answer) for path, answer in answers.items()}})
        self.stub.server.socket.listen(256)  # a full queue would drop connections
        test.defer(self.stub.close)
        test.defer(self.release.set)

    def books(self, scenario):
        """Returns the requests, such as "POST /work, POST /undo"."""
        return ', '.join(f'{asked.method} {asked.path}' for asked in self.requests[scenario])

    def first_body(self, scenario):
        return next((asked.body for asked in self.requests[scenario]), None)

    def key_count(self, scenario):
        return len({asked.headers.get('idempotency-key') for asked in self.requests[scenario]
                    if asked.path == '/work'} - {None})

    def _booking(self, answer):
        def booked(asked):
            self.requests[asked.query['id']].append(asked)
            status, headers, body = answer(asked)
            return status, headers | CLOSE, body
        return booked

    def _is_first(self, asked):
        return len(self.requests[asked.query['id']]) == 1

    def _work(self, asked):
        answer = FAULTS[asked.query['fault']] if self._is_first(asked) else OK
        if answer is None:
            raise ConnectionAbortedError

        status, headers, body = answer
        if status // 100 == 3:
            headers = {'Location': f'/moved?id={asked.query["id"]}'}
        return status, headers, body

    def _program(self, asked):
        """Returns the exit code of the program that asks."""
        return 200, {}, asked.query['fault'] if self._is_first(asked) else '0'

    def _hold(self, _):
        self.release.wait()
        return OK
