"""What a reverse proxy in front of the gateway can do, against both clients and the worker."""
import asyncio
import functools
import gzip
import http.server
import select
import socket
import ssl
import subprocess
import threading

import httpx
import pytest

from pawl import AsyncClient, Client, PawlError, Worker
from pawl._gateways import Attempt, Gateways, Request, Settings
from pawl._http import Response
from pawl._proxies import proxy_for
from pawl._transport import Transport

KEPT = b"HTTP/1.1 200 OK\r\nPawl-Api: 1\r\n"
OK = KEPT + b"Connection: close\r\n"
LATER = b"Retry-After: 3600\r\n\r\n"  # ends the call after one attempt


class Canned(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.paths.append(self.path)
        self.server.seen.append((self.client_address, self.headers))
        self.close_connection = self.server.closes
        self.wfile.write(self.server.response)

    def do_CONNECT(self):
        """As a forward proxy, it leads every name to the server `behind`."""
        self.server.paths.append(self.path)
        with socket.create_connection(self.server.behind) as upstream:
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            peers = {upstream: self.connection, self.connection: upstream}
            while data := (ready := select.select(peers, [], [])[0][0]).recv(1 << 16):
                peers[ready].sendall(data)

    def log_message(self, *_):
        pass


def serve():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Canned) as server:
        server.paths, server.response = [], OK + b"Content-Length: 2\r\n\r\n{}"
        server.seen, server.closes = [], True
        server.url = f"http://127.0.0.1:{server.server_port}"
        server.start = threading.Thread(target=server.serve_forever, args=(0.01,)).start
        yield server
        server.shutdown()


server, proxy = pytest.fixture(serve), pytest.fixture(serve)


def secure(server, folder):
    """Give the server a certificate of a private authority. Returns a context that trusts it."""
    pem = folder / "server.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test",
                    "-addext", "subjectAltName=IP:127.0.0.1,DNS:gateway.test", "-keyout", pem,
                    "-out", pem], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    return ssl.create_default_context(cafile=pem)


def worker_sender(url, tls=None, timeout=60):
    gateways = Gateways(Settings(url, "t", None, tls, None, None))
    transport, attempt = Transport(gateways), Attempt(gateways.current, "t", timeout, 0, 0)
    return lambda body=None: transport.send(Request("POST", "/v1/x", body), attempt)


@pytest.fixture(params=[Client, AsyncClient, Worker])
def post(request):
    def post(url, **settings):
        if request.param is Worker:
            return worker_sender(url, **settings)()
        answer = request.param(url, token="t", **settings).request("POST", "/v1/x")
        return asyncio.run(answer) if request.param is AsyncClient else answer
    return post


@pytest.mark.parametrize("response", [
    OK + b'Transfer-Encoding: chunked\r\n\r\n3;x=y\r\n{"a\r\n5\r\n":"B"\r\n1\r\n}\r\n0\r\n\r\n',
    b"HTTP/1.1 100 Continue\r\n\r\n" + OK + b'content-length: 9\r\n\r\n{"a":"B"}',
    b'HTTP/1.0 200 OK\r\nPawl-Api: 1\r\n\r\n{"a":"B"}',
    b"HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" * 2 + OK + b'\r\n{"a":"B"}',
    OK + b"content-encoding: gzip\r\n\r\n" + gzip.compress(b'{"a":"B"}'),
], ids=["chunked", "continue", "until-close", "hints", "gzip"])
def test_response_framing_and_a_path_prefix(server, post, response):
    server.response = response
    server.start()
    assert post(f"{server.url}/pawl/") == {"a": "B"}
    assert server.paths == ["/pawl/v1/x"]


@pytest.mark.parametrize("response", [
    b"HTTP/1.0 200 OK\r\n" + LATER + b"{}", OK + LATER + b'{"cut": ', OK + LATER + b"[" * 9999,
    b"HTTP/1.0 204 No Content\r\n" + LATER,
], ids=["unmarked", "cut", "deep", "empty"])
def test_a_server_that_is_no_gateway(server, post, response):
    server.response = response
    server.start()
    with pytest.raises(PawlError, match="without an answer of the pawl API") as failure:
        post(server.url)
    error = failure.value
    assert (error.outcome, error.retryable, error.retry_after) == ("unknown", True, 3600)


def test_a_worker_replaces_a_connection_that_the_server_has_closed(server):
    closed = threading.Event()
    server.close_request = lambda connection: (connection.close(), closed.set())
    server.response = b"HTTP/1.1 204 No Content\r\nPawl-Api: 1\r\n\r\n"
    server.start()
    send = worker_sender(server.url)
    send()
    closed.wait()
    send()
    assert len(server.paths) == 2


def test_a_worker_reads_a_rejection_that_precedes_the_end_of_its_request(server):
    server.response = b"HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n"
    server.start()
    with pytest.raises(PawlError) as failure:
        worker_sender(server.url)(b" " * (16 << 20))
    assert failure.value.status == 413


def test_an_answer_that_is_not_json_is_not_retried(server, post):
    server.response = OK + b"Content-Type: text/plain\r\n\r\nup 1"
    server.start()
    with pytest.raises(PawlError, match="text/plain"):
        post(server.url)
    assert len(server.paths) == 1


def test_an_accepted_request_keeps_its_outcome(server, post):
    server.response = (b'HTTP/1.0 424 Failed\r\n\r\n'
                       b'{"code":"WORKFLOW_FAILED","outcome":"accepted","retryable":false}')
    server.start()
    with pytest.raises(PawlError) as failure:
        post(server.url)
    assert (failure.value.outcome, len(server.paths)) == ("accepted", 1)


def test_tls(server, post, tmp_path):
    tls = secure(server, tmp_path)
    server.start()
    url = server.url.replace("http", "https")
    assert post(url, tls=tls) == {}
    with pytest.raises(PawlError, match="mismatch"):
        post(url.replace("127.0.0.1", "localhost"), tls=tls, timeout=3600)
    with pytest.raises(PawlError, match="certificate verify failed") as failure:
        post(url, timeout=3600)
    assert failure.value.outcome == "none"
    worker = Worker(url, token="t")
    worker.step("a")(lambda step: None)
    with pytest.raises(PawlError, match="certificate verify failed"):
        worker.run()


def test_tls_through_a_forward_proxy(server, proxy, post, tmp_path, monkeypatch):
    tls, proxy.behind = secure(server, tmp_path), server.server_address
    monkeypatch.setenv("https_proxy", proxy.url)
    monkeypatch.setenv("no_proxy", "")
    server.start()
    proxy.start()
    assert post("https://gateway.test", tls=tls) == {}
    assert (proxy.paths, server.paths) == (["gateway.test:443"], ["/v1/x"])


def test_the_callers_headers(server):
    server.start()
    headers = {"host": "gateway.test", "x-team": "a", "Accept-Encoding": "br"}
    Client(server.url, token="t", headers=headers).request("POST", "/v1/x")
    [(_, sent)] = server.seen
    assert [sent.get_all(name) for name in (*headers, "Content-Length")] == [
        ["gateway.test"], ["a"], ["gzip"], ["0"]]


def test_a_tracer_that_wraps_httpx_sees_the_calls_of_a_client(server, monkeypatch):
    original = httpx.HTTPTransport.handle_request

    @functools.wraps(original)
    def traced(transport, request):
        request.headers["Traceparent"] = "mine"
        return original(transport, request)

    server.start()
    monkeypatch.setattr(httpx.HTTPTransport, "handle_request", traced)
    Client(server.url, token="t").request("POST", "/v1/x")
    worker_sender(server.url)()
    assert [headers["Traceparent"] for _, headers in server.seen] == ["mine", None]


@pytest.mark.parametrize(("rest", "connections"), [
    (b"", 1), (b"junk", 2), (KEPT + b'Content-Length: 7\r\n\r\n{"a":1}', 2),
], ids=["nothing", "junk", "response"])
def test_a_connection_is_reused_unless_more_follows_its_response(server, rest, connections):
    server.response, server.closes = KEPT + b"Content-Length: 2\r\n\r\n{}" + rest, False
    server.start()
    with Client(server.url, token="t") as client:
        assert [client.request("POST", "/v1/x") for _ in range(2)] == [{}, {}]
    assert len({address for address, _ in server.seen}) == connections


@pytest.mark.parametrize(("response", "problem"), [
    (b"SSH-2.0-Other\r\n", r"malformed response from .* not valid HTTP .*SSH-2\.0"),
    (OK + b"Transfer-Encoding: chunked\r\n\r\nxyz\r\n", "malformed response .* chunk size"),
    (OK + b"Content-Encoding: gzip\r\n\r\n{}", "malformed response .* cannot be decompressed"),
    (OK + b"Long: " + b"a" * 200_000, "malformed response .* headers exceed"),
    (OK + b"Content-Length: 3\r\n\r\n{}", "before the end of the body"),
    (OK + b"Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n", "before the end of the body"),
    (OK + b"Content-Encoding: gzip\r\n\r\n" + gzip.compress(b"{}")[:-4], "is incomplete"),
    (b"", "no response .* was closed"),
], ids=["other", "chunk", "gzip", "head", "cut", "cut-chunks", "cut-gzip", "empty"])
def test_a_broken_response_is_named(server, response, problem):
    server.response = response
    server.start()
    with pytest.raises(PawlError, match=problem) as failure:
        worker_sender(server.url)()
    assert (failure.value.code, failure.value.outcome) == ("NETWORK", "unknown")


def test_a_response_can_arrive_byte_by_byte():
    body = gzip.compress(b"{}")
    data = (b"HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + KEPT
            + b"Content-Encoding: gzip\r\nTransfer-Encoding: chunked\r\n\r\n"
            + b"%x\r\n%b\r\n0\r\nPawl-Api: 2\r\n\r\n" % (len(body), body))
    response, received = Response("GET"), b""
    for byte in data:
        assert not response.is_complete
        response.feed(bytes([byte]))
        received += response.take_body()
    assert (response.status, received, response.keeps_connection) == (200, b"{}", True)
    assert (response.headers["Pawl-Api"], response.headers.get("Link")) == ("1", None)


def test_the_callers_http_client(client, deploy):
    deploy("echo")
    routes = set()

    def note(request):
        routes.add((request.url.path.rpartition("/")[2], request.headers["X-Team"]))

    with httpx.Client(event_hooks={"request": [note]}, headers={"X-Team": "a"}) as http_client:
        worker = Worker(http_client=http_client)
        worker.step("echo")(lambda step: step.input)
        with worker, Client(http_client=http_client) as own:
            assert own.execute("echo", [1]) == [1]
        assert not http_client.is_closed
        with pytest.raises(TypeError, match="httpx.AsyncClient"):
            AsyncClient(http_client=http_client)
        with pytest.raises(ValueError, match="verify="):
            Client(http_client=http_client, tls=ssl.create_default_context())
    assert routes >= {(route, "a") for route in ("workflows", "poll", "reports", "leave")}


def mocked(kind, respond, **settings):
    http_kind = httpx.Client if kind is Client else httpx.AsyncClient
    http_client = http_kind(transport=httpx.MockTransport(respond), follow_redirects=True)
    return kind("http://127.0.0.1:1", token="t", http_client=http_client, **settings)


def test_a_test_double_gets_no_redirect():
    responses = [httpx.Response(307, headers={"Location": "/login"}),
                 httpx.Response(200, json={"count": 7, "next": None})]
    paths = []
    client = mocked(AsyncClient, lambda sent: paths.append(sent.url.path) or responses.pop(0))
    assert asyncio.run(client.count()) == 7
    assert len(paths) == 2
    assert "/login" not in paths


@pytest.mark.parametrize("start", [b"{", b"data: "])
def test_a_body_that_never_ends(start):
    def endless():
        yield start
        while True:
            yield b" "

    client = mocked(Client, lambda _: httpx.Response(200, content=endless()), timeout=0.1)
    with pytest.raises(PawlError) as failure:
        client.count()
    assert failure.value.retryable


def test_result_ends_at_its_own_time_limit_in_an_outage():
    client = mocked(Client, lambda _: httpx.Response(502), timeout=3600)
    with pytest.raises(PawlError, match="TIMEOUT: no result of workflow 'a'.* 502") as failure:
        client.workflow("a").result(timeout=0.1)
    assert failure.value.__cause__.code == "NETWORK"


@pytest.mark.parametrize(("host", "no_proxy", "is_proxied"), [
    ("gw.example.com", "", True), ("gw.example.com", "*", False),
    ("gw.example.com", "a.b, .EXAMPLE.com", False), ("gw.example.com", "*.example.com", False),
    ("example.com", "example.com:443", False), ("example.com", "example.com:80", True),
    ("badexample.com", "example.com", True), ("10.1.2.3", "10.0.0.0/8", False),
    ("11.1.2.3", "10.0.0.0/8,::/0", True), ("fd00::1", "[fd00::1]:443", False),
    ("fd00::1", "fd00::/8", False), ("localhost", "", False), ("a.localhost.", "", False),
    ("127.9.9.9", "", False), ("::1", "", False), ("localhost.example.com", "", True),
])
def test_no_proxy(monkeypatch, host, no_proxy, is_proxied):
    monkeypatch.setenv("HTTPS_PROXY", "ignored:1")
    monkeypatch.setenv("https_proxy", "proxy:3128")
    monkeypatch.setenv("no_proxy", no_proxy)
    assert proxy_for("https", host, 443) == ("http://proxy:3128" if is_proxied else None)


def test_an_unusable_proxy_is_explained_without_its_password(monkeypatch):
    monkeypatch.setenv("http_proxy", "socks5://user:hidden@proxy")
    monkeypatch.setenv("no_proxy", "")
    with pytest.raises(ValueError, match="http_proxy must be") as failure:
        proxy_for("http", "example.com", 80)
    assert "hidden" not in str(failure.value)
