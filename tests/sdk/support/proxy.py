"""An HTTP proxy in front of the gateways that loses, delays and repeats what passes through it.

Each request goes to a gateway chosen at random, so a worker has no affinity to one.
"""
import collections
import contextlib
import dataclasses
import http.client
import http.server
import json
import random
import re
import socket
import threading
import time
import urllib.parse

FAULTS = (
    'drop-request',  # the gateway never sees it
    'late-request',  # the client's connection closes, and the gateway sees it after the retry
    'repeat-request',  # the gateway sees it twice, and the client gets the second response
    'drop-response',
    'delay-response',
    'cut-response',  # the client gets half of it
    'repeat-response',  # the answer to a poll contains the steps that the worker holds again
    'bad-gateway',  # the request takes effect, and the client gets a load balancer's error page
)
# Also available to a case's own plan: 'pass', 'silence' (no response until the proxy closes),
# 'unavailable' (a gateway's answer when it has no leader), 'interim' (two 1xx responses first),
# 'trickle' (the body arrives over five seconds) and any Canned response.
STREAMED = ('pass', 'discard', 'repeat-request', 'repeat-response', 'drop-response', 'cut-response')
DELAY_S = 0.2
OWN_HEADERS = ('Connection', 'Content-Length', 'Date', 'Server', 'Transfer-Encoding')
NO_LEADER = {'type': 'about:blank', 'title': 'No leader', 'status': 503, 'code': 'NO_LEADER',
             'detail': 'no leader is reachable', 'outcome': 'none', 'retryable': True}


@dataclasses.dataclass(frozen=True)
class Canned:
    """A response of the proxy itself. The gateway never sees the request."""
    status: int
    body: str = ''
    headers: tuple = ()
    after_s: float = 0


@dataclasses.dataclass
class Request:
    method: str
    path: str
    headers: dict
    body: bytes
    connection: object
    time: float = dataclasses.field(default_factory=time.monotonic)

    @property
    def route(self):
        """The last segment of the path, such as `poll` or `workflows`."""
        return urllib.parse.urlsplit(self.path).path.rpartition('/')[2]


class Deck:
    """A plan that gives each route every fault once in 32 requests, in a random order."""

    def __init__(self, seed):
        self.random, self.cards = random.Random(seed), collections.defaultdict(list)

    def __call__(self, request):
        cards = self.cards[request.route]
        if not cards:
            cards += self.random.sample([*FAULTS, *['pass'] * 24], 32)
        return cards.pop()


def script(route, *faults, then='pass'):
    """Return a plan that applies the faults to the next requests of one route."""
    remaining = list(faults)
    return lambda request: ('pass' if request.route != route else
                            remaining.pop(0) if remaining else then)


class Proxy:
    """`plan(request)` returns the fault for a request, and may be replaced at any time."""

    def __init__(self, test, urls, plan=lambda request: 'pass'):
        self.targets = [urllib.parse.urlsplit(url).netloc for url in urls]
        self.plan, self.lock, self.closed = plan, threading.Lock(), threading.Event()
        self.requests = []  # (request, fault)
        self.steps = {}  # by fence, as the leader has sent them
        self.acknowledged = set()  # the fences of completions that the leader has accepted
        server = _Server(('127.0.0.1', 0), _Handler)
        server.proxy = self
        self.url = f'http://127.0.0.1:{server.server_port}'
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        for clean_up in (server.server_close, server.shutdown, self.closed.set):
            test.defer(clean_up)

    def seen(self, route):
        return [request for request, _ in list(self.requests) if request.route == route]

    def faults(self, route):
        return {fault for request, fault in list(self.requests) if request.route == route}

    @contextlib.contextmanager
    def forward(self, request):
        with contextlib.closing(http.client.HTTPConnection(random.choice(self.targets))) as gateway:
            path = re.sub(r'^http://[^/]*', '', request.path)  # as sent to a forward proxy
            headers = {name: value for name, value in request.headers.items()
                       if name not in ('Content-Length', 'Accept-Encoding')}
            gateway.response_class = _FinalResponse
            gateway.request(request.method, path, request.body or None, headers)
            yield gateway.getresponse()

    def observe(self, request, body, fault):
        """Record the answers to workers. Returns the body for the client."""
        if request.route == 'reports':
            pairs = zip(json.loads(request.body)['reports'], json.loads(body)['results'],
                        strict=True)
            for report, result in pairs:
                if (report['outcome'], result['code']) == ('completed', 'OK'):
                    self.acknowledged.add(report['fence'])
        elif request.route == 'poll':
            answer = json.loads(body)
            self.steps.update({step['fence']: step for step in answer['steps']})
            if fault == 'repeat-response':
                answer['steps'] += [self.steps[fence]
                                    for fence in json.loads(request.body).get('held') or []
                                    if fence in self.steps]
                return json.dumps(answer).encode()
        return body


class _FinalResponse(http.client.HTTPResponse):
    """Skips the early hints of HAProxy. http.client skips only the status 100."""

    def begin(self):
        while self.fp.peek().startswith(b'HTTP/1.1 1'):
            while self.fp.readline().strip():
                pass
        super().begin()


class _Server(http.server.ThreadingHTTPServer):
    request_queue_size = 256


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    disable_nagle_algorithm = True

    def handle(self):
        # A killed gateway or client closes the connection on the other side too.
        with contextlib.suppress(OSError, http.client.HTTPException):
            super().handle()

    def serve(self):
        proxy, size = self.server.proxy, int(self.headers.get('Content-Length', 0))
        request = Request(self.command, self.path,
                          {name.title(): value for name, value in self.headers.items()},
                          self.rfile.read(size), self)
        if len(request.body) < size:
            return self.hang_up()
        with proxy.lock:
            fault = proxy.plan(request)
            proxy.requests.append((request, fault))
        if fault == 'unavailable':
            fault = Canned(503, json.dumps(NO_LEADER))
        if isinstance(fault, Canned):
            proxy.closed.wait(fault.after_s)
            kind = 'application/json' if fault.body.startswith('{') else 'text/html'
            return self.reply(fault.status, [('Content-Type', kind), *fault.headers],
                              fault.body.encode())
        if fault == 'interim':
            self.wfile.write(b'HTTP/1.1 103 Early Hints\r\nLink: </a.css>; rel=preload\r\n\r\n'
                             b'HTTP/1.1 102 Processing\r\n\r\n')
        if fault == 'silence':
            proxy.closed.wait()
        if fault in ('silence', 'drop-request'):
            return self.hang_up()
        if fault == 'late-request':
            self.hang_up()
            proxy.closed.wait(DELAY_S)
        if fault == 'repeat-request':
            self.relay(request, 'discard')
        return self.relay(request, fault)

    do_GET = do_POST = do_PUT = do_DELETE = serve

    def relay(self, request, fault):
        proxy = self.server.proxy
        with proxy.forward(request) as response:
            kind = response.getheader('Content-Type', '')
            has_lines = kind == 'application/x-ndjson' and fault in STREAMED
            if kind.startswith('text/event-stream') or has_lines:
                return None if fault == 'discard' else self.stream(response, kind, fault)
            body = response.read()
        if response.status == 200:
            body = proxy.observe(request, body, fault)
        if fault in ('discard', 'late-request'):
            return None
        if fault == 'drop-response':
            return self.hang_up()
        if fault == 'bad-gateway':
            return self.reply(502, [('Content-Type', 'text/html')], b'<h1>502 Bad Gateway</h1>')
        if fault == 'delay-response':
            proxy.closed.wait(DELAY_S)
        headers = [(name, value) for name, value in response.getheaders()
                   if name.title() not in OWN_HEADERS]
        return self.reply(response.status, headers, body, is_cut=fault == 'cut-response',
                          is_slow=fault == 'trickle')

    def reply(self, status, headers, body, is_cut=False, is_slow=False):
        self.send_response(status)
        for name, value in headers:
            self.send_header(name, value)
        if status != 204:
            self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        for left in range(20, 0, -1) if is_slow else ():
            self.wfile.write(piece := body[:len(body) // left])
            body = body[len(piece):]
            self.server.proxy.closed.wait(0.25)
        self.wfile.write(body[:len(body) // 2] if is_cut else body)
        if is_cut:
            self.hang_up()

    def stream(self, response, kind, fault):
        self.send_response(response.status)
        self.send_header('Content-Type', kind)
        # Without this header, an nginx in front of the proxy buffers the stream.
        self.send_header('X-Accel-Buffering', response.getheader('X-Accel-Buffering', 'yes'))
        self.send_header('Connection', 'close')
        self.end_headers()
        while (chunk := response.read1()) and fault != 'drop-response':
            if fault == 'cut-response' and (b'data:' in chunk or b'{"index":' in chunk):
                self.wfile.write(chunk[:len(chunk) // 2])
                break
            self.wfile.write(chunk)
        self.hang_up()

    def hang_up(self):
        self.close_connection = True
        self.connection.shutdown(socket.SHUT_RDWR)

    def log_message(self, *_):
        pass
