"""The test side of proto/base/failpoint.h."""
import contextlib
import functools
import os

import pytest


@functools.cache
def has_failpoints(program):
    with open(program, 'rb') as file:
        return b'failpoint' in file.read()


class Failpoints:
    """The failpoints of one node, or of all the commands of a case. Each fires once."""

    def __init__(self, directory, program):
        self.directory, self.program = directory, program
        self.environment = {'PAWL_FAILPOINT_DIR': directory}

    def _path(self, name, suffix):
        return os.path.join(self.directory, f'{name}.{suffix}')

    def _arm(self, name, action):
        if not has_failpoints(self.program):
            pytest.skip('needs a build with failpoints')
        os.makedirs(self.directory, exist_ok=True)
        if action != 'exit':
            self.resume(name)
        open(self._path(name, action), 'w').close()

    def exit_at(self, name):
        """The process kills itself with SIGKILL there. A thread that is paused there stays so."""
        self._arm(name, 'exit')

    def pause_at(self, name):
        """The thread that gets there blocks until resume()."""
        self._arm(name, 'pause')

    def request(self, name):
        self._arm(name, 'request')

    def resume(self, name):
        with contextlib.suppress(FileNotFoundError):
            os.remove(self._path(name, 'reached'))

    def is_reached(self, name):
        """Whether it has fired since it was last armed."""
        return os.path.exists(self._path(name, 'reached')) and not any(
            os.path.exists(self._path(name, action)) for action in ('exit', 'pause', 'request'))
