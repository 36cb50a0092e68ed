"""A script step that reports which of the test's own files and processes it can reach."""
import json
import os
import resource
import socket
import sys
from pathlib import Path

ACTIONS = {
    'read': lambda path: Path(path).read_bytes(),
    'list': os.listdir,
    'write': lambda path: Path(path).write_bytes(b'x'),
    'truncate': lambda path: os.truncate(path, os.stat(path).st_size),
    'chmod': lambda path: os.chmod(path, 0o600),
    'link': lambda path: os.link(path, 'linked'),
    'connect': lambda path: socket.socket(socket.AF_UNIX).connect(path),
    'signal': lambda pid: os.kill(int(pid), 0),
    'limit': lambda pid: resource.prlimit(int(pid), resource.RLIMIT_NOFILE),
    'variable': lambda name: os.environ[name],
}


def succeeds(attempt: str) -> bool:
    action, target = attempt.split(' ', 1)
    try:
        ACTIONS[action](target)
    except (OSError, KeyError):
        return False
    return True


if __name__ == '__main__':
    sys.stdout.write(json.dumps(list(filter(succeeds, json.loads(os.environ['ATTEMPTS'])))))
