"""The commands of Docker that the launcher uses, for one mounted image, with bubblewrap.

    mock_docker.py STATE ARGUMENT...

As in Docker, a container belongs to a daemon and outlives its client. The client passes on signals,
and its exit closes the container's standard input. A published port leads to the container's own
interface, not to its loopback address. An unknown option is an error.

STATE is a folder with the file `image.json`. It has a folder for each container that exists.
"""
import argparse
import contextlib
import json
import os
import pathlib
import signal
import socket
import subprocess
import sys
import threading
from typing import Any

from namespaces import configure_interface, enter_new_network

ADDRESS = '10.88.0.2'
RUNTIME_ERROR = 125


def parse_run(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog='docker run', allow_abbrev=False)
    for flag in ('rm', 'init', 'read-only', 'interactive'):
        parser.add_argument(f'--{flag}', action='store_true')
    for repeated in ('env', 'volume', 'tmpfs', 'publish'):
        parser.add_argument(f'--{repeated}', action='append', default=[])

    parser.add_argument('--pull', choices=['never'], required=True)
    parser.add_argument('--network', choices=['none'])
    parser.add_argument('--security-opt', choices=['label=disable'])
    parser.add_argument('--name', default=f'container-{os.getpid()}')
    parser.add_argument('--user')
    parser.add_argument('--workdir', default='/')
    parser.add_argument('image')
    parser.add_argument('command', nargs=argparse.REMAINDER)
    return parser.parse_args(words)


def copy(source: int, target: int) -> None:
    with contextlib.suppress(OSError):
        while data := os.read(source, 1 << 16):
            while data:
                data = data[os.write(target, data):]


def start_thread(function: Any, *arguments: Any) -> None:
    threading.Thread(target=function, args=arguments, daemon=True).start()


def forward(listener: socket.socket, port: int) -> None:
    def relay(source: socket.socket, target: socket.socket) -> None:
        copy(source.fileno(), target.fileno())
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_WR)

    while True:
        outer, _ = listener.accept()
        try:
            inner = socket.create_connection((ADDRESS, port))
        except OSError:
            outer.close()
            continue
        start_thread(relay, outer, inner)
        start_thread(relay, inner, outer)


def enter_network(published: list[str]) -> None:
    listeners = []
    for host, outer, inner in (each.split(':') for each in published):
        listeners.append((socket.create_server((host, int(outer))), int(inner)))

    enter_new_network()
    configure_interface(b'lo:1', ADDRESS)
    for listener, port in listeners:
        start_thread(forward, listener, port)


def bubblewrap(options: argparse.Namespace, image: dict[str, Any]) -> list[str]:
    """The root is a copy of the image's top level, so that mount points leave no trace in it."""
    words = ['/usr/bin/bwrap', '--unshare-pid', '--as-pid-1', '--unshare-ipc']
    for entry in pathlib.Path(image['root']).iterdir():
        if entry.is_symlink():
            words += ['--symlink', os.readlink(entry), f'/{entry.name}']
        elif entry.name in ('etc', 'usr'):
            words += ['--ro-bind', str(entry), f'/{entry.name}']
    words += ['--proc', '/proc', '--dev', '/dev', '--ro-bind', '/usr/bin/catatonit', '/init']

    mounts = [(each.split(':')[0], ['--perms', '1777', '--tmpfs']) for each in options.tmpfs]
    for source, target in (each.split(':') for each in options.volume):
        mounts.append((target, ['--bind', source]))
    for target, mount in sorted(mounts):
        words += ['--dir', os.path.dirname(target), *mount, target]

    if options.read_only:
        words += ['--remount-ro', '/']
    return [*words, '--chdir', options.workdir]


def environment_of(options: argparse.Namespace, image: dict[str, Any]) -> dict[str, str]:
    environment = dict(pair.split('=', 1) for pair in image['config']['Env'])
    for name, has_value, value in (each.partition('=') for each in options.env):
        if has_value or name in os.environ:
            environment[name] = value if has_value else os.environ[name]
    return environment


def supervise(options: argparse.Namespace, image: dict[str, Any], stdin: int, report: int) -> int:
    """Runs the container, and writes its process ID to `report`."""
    uid, gid = (options.user or image['config']['User']).split(':')
    drop = ['setpriv', f'--reuid={uid}', f'--regid={gid}', '--clear-groups', '--']
    init = ['/init', '--'] if options.init else []

    enter_network(options.publish)
    container = subprocess.Popen(
        [*bubblewrap(options, image), '--info-fd', str(report), '--', *drop, *init,
         *options.command], stdin=stdin, env=environment_of(options, image), pass_fds=[report])
    os.close(report)
    return container.wait()


def run(options: argparse.Namespace, image: dict[str, Any], state: pathlib.Path) -> int:
    record = state / options.name
    record.mkdir()
    stdin, feed = os.pipe()
    reports, report = os.pipe()

    daemon = os.fork()
    if daemon == 0:
        os.setsid()
        os.close(feed)
        code = RUNTIME_ERROR
        try:
            code = supervise(options, image, stdin, report)
        except OSError as error:
            print(f'docker: {error}', file=sys.stderr, flush=True)
        finally:
            if options.rm:
                record.rmdir()
            os._exit(code)

    def feed_input() -> None:
        if options.interactive:
            copy(0, feed)
        os.close(feed)

    os.close(report)
    start_thread(feed_input)
    with open(reports) as file:
        started = json.loads(file.read() or '{}')
    if started:
        (state / f'{options.name}.json').write_text(
            json.dumps([started['child-pid'], environment_of(options, image)]))
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, lambda received, _: os.kill(started['child-pid'], received))
    return os.waitstatus_to_exitcode(os.waitpid(daemon, 0)[1])


def main(state: pathlib.Path, command: str, words: list[str]) -> int:
    image = json.loads((state / 'image.json').read_text())
    if command == 'info':
        return 0
    if command == 'image':
        return 0 if words == ['inspect', image['name']] else 1
    if command == 'exec':
        pid, environment = json.loads((state / f'{words[0]}.json').read_text())
        return subprocess.call(['nsenter', f'--target={pid}', '--mount', '--net', '--pid', '--root',
                                '--wd', *words[1:]], env=environment)

    assert command == 'run', command
    options = parse_run(words)
    return run(options, image, state) if options.image == image['name'] else RUNTIME_ERROR


if __name__ == '__main__':
    sys.exit(main(pathlib.Path(sys.argv[1]), sys.argv[2], sys.argv[3:]))
