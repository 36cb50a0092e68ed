"""The servers of one pytest worker, which cases with the marker `shared` use one after another.

A server starts when a case first asks for it. Each case gets a new namespace, a new credential and
an empty database, so it does not matter which cases came before it.
"""
import contextlib
import os
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from cluster import Failed, Test
from namespaces import joined_network, open_current_network, private_network


class SharedServers:
    def __init__(self) -> None:
        # Each server has an owner, which holds its directory and its processes as a case would.
        self.servers: dict[str, tuple[Test, Any]] = {}
        self.network: int | None = None
        self.build = ''

    @contextlib.contextmanager
    def serving(self, case: Test) -> Iterator[bool]:
        """Runs the block in the servers' network. Yields whether that network is private."""
        if case.options.build != self.build:
            self.stop()
            self.build = case.options.build
            with private_network() as is_isolated:
                self.network = open_current_network() if is_isolated else None

        case.shared_servers = self
        with contextlib.nullcontext() if self.network is None else joined_network(self.network):
            yield self.network is not None

    def get(self, case: Test, name: str, start: Callable[[Test], Any]) -> Any:
        """Returns the server of this name. If there is none yet, start(owner) creates it."""
        if name not in self.servers:
            owner = Test(case.options, f'shared-{name}')
            with contextlib.ExitStack() as on_failure:
                on_failure.callback(owner.close)
                self.servers[name] = owner, start(owner)
                on_failure.pop_all()
        owner, server = self.servers[name]

        # The fixture searches the case's logs for sanitizer reports, and shows them on a failure.
        for log in Path(owner.directory).glob('*.log'):
            link = Path(case.path(f'shared-{log.name}'))
            if link.exists():
                raise Failed(f'the case already uses the shared server {name}')
            link.hardlink_to(log)
        return server

    def exits(self) -> list[str]:
        """Describes each node or gateway that is no longer running."""
        return [f'the shared server {program.name} exited with {program.process.returncode}'
                for owner, _ in self.servers.values() for program in owner.programs
                if not program.is_running()]

    def stop(self) -> None:
        while self.servers:
            _, (owner, _) = self.servers.popitem()
            owner.close()
            owner.remove()

        if self.network is not None:
            os.close(self.network)
        self.network, self.build = None, ''
