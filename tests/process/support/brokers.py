"""Kafka on loopback: librdkafka's mock cluster, or a real Apache Kafka broker in KRaft mode."""
import contextlib
import ctypes
import functools
import json
import os
import pathlib
import socket
import struct
import subprocess
import sys
from ctypes import c_char_p, c_int, c_int32, c_int64, c_size_t, c_void_p

POM = pathlib.Path(__file__).parents[1] / 'kafka' / 'pom.xml'
JAVA = ['java', '-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1',
        '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn']
TIMEOUT_MS = 120_000
PRODUCER, CONSUMER = 0, 1
TOPIC, PARTITION, VALUE, KEY, FLAGS, HEADER = 1, 3, 4, 5, 7, 9  # rd_kafka_vtype_t
COPY_AND_BLOCK = 0x6
PRODUCE_REQUEST = 0
UNKNOWN_TOPIC, TOO_LARGE, NOT_AUTHORIZED = 3, 10, 29  # error codes of the Kafka protocol


class _Field(ctypes.Structure):
    _fields_ = (('type', c_int), ('words', c_size_t * 8))


class _Position(ctypes.Structure):
    _fields_ = (('topic', c_char_p), ('partition', c_int32), ('offset', c_int64),
                ('metadata', c_void_p), ('metadata_size', c_size_t))


@functools.cache
def _library():
    return ctypes.CDLL('librdkafka.so.1')


def _call(name, *arguments, returns=c_void_p):
    function = _library()[f'rd_kafka_{name}']
    function.restype = returns
    result = function(*(word.encode() if isinstance(word, str) else word for word in arguments))
    return c_void_p(result) if returns is c_void_p else result


def library_version(build: str) -> int:
    """Returns the version that the programs in `build` use. The archive has its own library."""
    if (own := pathlib.Path(build, 'lib/pawl/librdkafka.so.1')).exists():
        code = f'import ctypes; print(ctypes.CDLL({str(own)!r}).rd_kafka_version())'
        return int(subprocess.check_output([sys.executable, '-c', code]))
    return _call('version', returns=c_int)


@contextlib.contextmanager
def _client(kind, settings):
    conf, problem = _call('conf_new'), ctypes.create_string_buffer(512)
    for name, value in {'log_level': '0', **settings}.items():
        assert _call('conf_set', conf, name, value, problem, c_size_t(512), returns=c_int) == 0
    client = _call('new', kind, conf, problem, c_size_t(512))
    assert client, problem.value
    try:
        yield client
    finally:
        _call('destroy', client)


def _bytes(value):
    if value is None or isinstance(value, bytes):
        return value
    return value.encode() if isinstance(value, str) else json.dumps(value).encode()


def _memory(data):
    return (ctypes.cast(data, c_void_p).value or 0, len(data or b''))


def _crc32c(data: bytes) -> int:
    crc = 0xffffffff
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82f63b78 if crc & 1 else 0)
    return crc ^ 0xffffffff


def batch_of(value: bytes, codec: int = 0) -> bytes:
    """Encodes one record of up to 57 bytes. The batch names `codec`, but is not compressed."""
    record = bytes([0, 0, 0, 1, 2 * len(value), *value, 0])  # lengths are zigzag varints
    body = struct.pack('>hiqqqhiiB', codec, 0, 0, 0, -1, -1, -1, 1, 2 * len(record)) + record
    return struct.pack('>qiibI', 0, 9 + len(body), 0, 2, _crc32c(body)) + body


class Kafka:
    """What both kinds of broker offer."""

    address = ''

    def client(self, kind=PRODUCER, **settings):
        return _client(kind, {'bootstrap.servers': self.address, **settings})

    def produce(self, topic, records, **settings):
        """A record is a dict with `value`, and optionally `key`, `partition` and `headers`."""
        with self.client(**{'enable.idempotence': 'true', **settings}) as client:
            for record in records:
                name, key, value = map(_bytes, (topic, record.get('key'), record['value']))
                headers = [(_bytes(a), _bytes(b)) for a, b in record.get('headers', {}).items()]
                fields = [(TOPIC, _memory(name)), (PARTITION, (record.get('partition', 0),)),
                          (FLAGS, (COPY_AND_BLOCK,)), (KEY, _memory(key)), (VALUE, _memory(value)),
                          *((HEADER, (_memory(a)[0], *_memory(b))) for a, b in headers)]
                array = (_Field * len(fields))(*fields)
                assert not _call('produceva', client, array, c_size_t(len(fields)))
            assert _call('flush', client, TIMEOUT_MS, returns=c_int) == 0

    def consume(self, topic):
        """Returns all records as kcat prints them, with `headers` as a dict."""
        lines = subprocess.run(
            ['kcat', '-b', self.address, '-C', '-t', topic, '-J', '-e', '-q', '-X',
             'fetch.wait.max.ms=10'], capture_output=True, check=True, timeout=120).stdout
        records = [json.loads(line.decode(errors='replace')) for line in lines.splitlines()]
        for record in records:
            words = record.get('headers', [])
            record['headers'] = dict(zip(words[::2], words[1::2], strict=True))
        return records

    def commit(self, group, topic, offset, metadata=''):
        """Sets the offset of partition 0, for a group without members."""
        self.committed(group, topic)  # waits until a new broker has a group coordinator
        with self.client(CONSUMER, **{'group.id': group}) as client:
            offsets = _call('topic_partition_list_new', 1)
            position = _call('topic_partition_list_add', offsets, topic, 0,
                             returns=ctypes.POINTER(_Position)).contents
            data = metadata.encode()
            position.offset, (position.metadata, position.metadata_size) = offset, _memory(data)
            assert _call('commit', client, offsets, 0, returns=c_int) == 0
            position.metadata = None
            _call('topic_partition_list_destroy', offsets)

    def committed(self, group, topic, partition_count=1):
        """Returns a group's offsets; None where it has none."""
        with self.client(CONSUMER, **{'group.id': group}) as client:
            wanted = _call('topic_partition_list_new', partition_count)
            positions = [
                _call('topic_partition_list_add', wanted, topic, number,
                      returns=ctypes.POINTER(_Position)) for number in range(partition_count)]
            _call('committed', client, wanted, TIMEOUT_MS)
            offsets = [position.contents.offset for position in positions]
            _call('topic_partition_list_destroy', wanted)
        return [offset if offset >= 0 else None for offset in offsets]

    def committed_metadata(self, group, topic):
        """Returns the text that is stored with the offset of partition 0."""
        with self.client(CONSUMER, **{'group.id': group}) as client:
            wanted = _call('topic_partition_list_new', 1)
            position = _call('topic_partition_list_add', wanted, topic, 0,
                             returns=ctypes.POINTER(_Position)).contents
            _call('committed', client, wanted, TIMEOUT_MS)
            text = ctypes.string_at(position.metadata, position.metadata_size).decode()
            _call('topic_partition_list_destroy', wanted)
        return text


class MockKafka(Kafka):
    """Runs in this process. It keeps only the newest 5 MB of a partition."""

    def __init__(self):
        self.stack = contextlib.ExitStack()
        self.mock = _call('mock_cluster_new', self.stack.enter_context(_client(PRODUCER, {})), 1)
        self.stack.callback(_call, 'mock_cluster_destroy', self.mock)
        self.address = _call('mock_cluster_bootstraps', self.mock, returns=c_char_p).decode()

    def create(self, topic, partition_count=1):
        assert _call('mock_topic_create', self.mock, topic, partition_count, 1, returns=c_int) == 0

    def append(self, topic: str, batch: bytes) -> None:
        """Stores a batch in partition 0. Unlike Kafka, the mock accepts a corrupt one."""
        request = (struct.pack('>hhih', PRODUCE_REQUEST, 3, 0, 0)  # version 3, no client ID
                   + struct.pack('>hhiih', -1, 1, TIMEOUT_MS, 1, len(topic)) + topic.encode()
                   + struct.pack('>iii', 1, 0, len(batch)) + batch)
        host, port = self.address.split(':')
        with socket.create_connection((host, int(port)), TIMEOUT_MS / 1000) as connection:
            connection.sendall(struct.pack('>i', len(request)) + request)
            assert connection.recv(4096)

    def hide(self, topic, is_hidden=True):
        """Clients notice at their next request for metadata. With any other error, the mock lists
        the partitions, unlike Kafka, and that crashes a client of librdkafka 2.8."""
        _call('mock_topic_set_error', self.mock, topic, UNKNOWN_TOPIC if is_hidden else 0)

    def reject_writes(self, error, count=1):
        _call('mock_push_request_errors_array', self.mock, PRODUCE_REQUEST, c_size_t(count),
              (c_int * count)(*[error] * count))

    def accept_writes(self):
        _call('mock_clear_request_errors', self.mock, PRODUCE_REQUEST)

    def kill(self):
        _call('mock_broker_set_down', self.mock, 1)

    def start(self):
        _call('mock_broker_set_up', self.mock, 1)

    def close(self):
        self.stack.close()


def maven_classpath(pom: pathlib.Path, output: pathlib.Path) -> str:
    subprocess.run(  # Maven's cache does not allow concurrent downloads
        ['flock', POM, 'mvn', '--quiet', '--batch-mode', '--file', pom,
         f'-Dmdep.outputFile={output}',
         'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath'],
        check=True, stdout=subprocess.PIPE)
    return output.read_text().strip()


class RealKafka(Kafka):
    """Maven downloads the broker into its own cache. `ports` are two free ports."""

    def __init__(self, directory, ports, properties=None, preexec_fn=None):
        self.directory, self.preexec_fn = pathlib.Path(directory), preexec_fn
        self.directory.mkdir()
        self.address, controller = (f'127.0.0.1:{port}' for port in ports)
        self.properties = self.directory / 'properties'
        self.java = [*JAVA, '-cp', maven_classpath(POM, self.directory / 'classpath')]
        properties = dict(properties or {})
        format_options = properties.pop('more.format', [])
        listeners = (f'PLAINTEXT://{self.address},CONTROLLER://{controller}'
                     + properties.pop('more.listeners', ''))
        properties = {
            'process.roles': 'broker,controller', 'node.id': 1, 'listeners': listeners,
            'controller.quorum.voters': f'1@{controller}', 'log.dirs': self.directory / 'data',
            'controller.listener.names': 'CONTROLLER', 'offsets.topic.replication.factor': 1,
            'offsets.topic.num.partitions': 1, 'group.initial.rebalance.delay.ms': 0,
            'group.min.session.timeout.ms': 1000, **properties}
        self.properties.write_text(''.join(f'{a}={b}\n' for a, b in properties.items()))
        subprocess.run([*self.java, 'kafka.tools.StorageTool', 'format', '--config',
                        self.properties, '--cluster-id', 'cGF3bC10ZXN0cy1rYWZrYQ', *format_options],
                       check=True, stdout=subprocess.PIPE)
        self.start()

    def start(self):
        with open(f'{self.directory}.log', 'a') as log:
            self.process = subprocess.Popen([*self.java, 'kafka.Kafka', os.fspath(self.properties)],
                                            stdout=log, stderr=log, preexec_fn=self.preexec_fn)

    def kill(self):
        self.process.kill()
        self.process.wait()

    close = kill

    def _administer(self, operation, subject):
        """Waits for the broker, if it is still starting."""
        with self.client(**{'socket.timeout.ms': str(TIMEOUT_MS)}) as client:
            queue = _call('queue_new', client)
            _call(operation, client, ctypes.byref(subject), c_size_t(1), None, queue)
            event = _call('queue_poll', queue, -1)
            problem = _call('event_error_string', event, returns=c_char_p)
            if _call('event_error', event, returns=c_int) == 0:
                results = _call(f'{operation}_result_topics', event, ctypes.byref(c_size_t()),
                                returns=ctypes.POINTER(c_void_p))
                problem = _call('topic_result_error_string', c_void_p(results[0]), returns=c_char_p)
            _call('event_destroy', event)
            _call('queue_destroy', queue)
        assert not problem, problem

    def create(self, topic, partition_count=1, **config):
        new = _call('NewTopic_new', topic, partition_count, 1, None, c_size_t(0))
        for name, value in config.items():
            _call('NewTopic_set_config', new, name, str(value))
        self._administer('CreateTopics', new)

    def delete(self, topic):
        self._administer('DeleteTopics', _call('DeleteTopic_new', topic))
