"""A reader who saves the files of a guide and types its commands."""
import functools
import os
import re
import subprocess
import sys
from pathlib import Path

from cluster import DEADLINE_S, ROOT, Failed, Test, wait_until
from gateway import Gateway

BLOCK = re.compile(r'^```(\w+)\n(.*?)^```\n(?:\n+```text\n(.*?)^```$)?', re.S | re.M)
TAB = re.compile(r'^\*\*(\w+)\*\*\n(?:\n```(?!text).*?\n```\n)+', re.S | re.M)


def read(guide: str, without: tuple[str, ...] = ()) -> str:
    """Returns a guide, without the sections that have the given headings."""
    sections = Path(ROOT, f'docs/guides/{guide}.md').read_text().split('\n## ')
    kept = [section for section in sections if section.partition('\n')[0] not in without]
    assert len(kept) == len(sections) - len(without)
    return '\n## '.join(kept)


def is_shown(output: str, shown: str) -> bool:
    """Three dots stand for any lines, or for the rest of one."""
    pattern = ''.join(r'(?:.*\n)*?' if line == '...' else
                      '.*'.join(map(re.escape, line.split('...'))) + '\n'
                      for line in shown.splitlines())
    return re.fullmatch(pattern, output) is not None


class Reader:
    """Has a cluster, and a folder with the Python and TypeScript SDKs."""

    def __init__(self, test: Test, language: str = 'Python') -> None:
        test.cluster(1).form()
        gateway = Gateway(test).start()
        self.test, self.language, self.folder = test, language, Path(test.path('reader'))
        (self.folder / 'node_modules').mkdir(parents=True)
        (self.folder / 'node_modules/pawl-sdk').symlink_to(f'{ROOT}/sdk/typescript')
        programs = [os.path.dirname(path) for path in (test.pawl_path, sys.executable)]
        self.environment = test.environment | {
            'PATH': os.pathsep.join([*programs, os.environ['PATH']]), 'PAWL_URL': gateway.url,
            'PAWL_TOKEN': gateway.token, 'PYTHONPATH': f'{ROOT}/sdk/python/src'}

    def run(self, script: str, shown: str = '') -> bool:
        # Compilers are slow on a busy machine.
        ended = subprocess.run(['bash', '-ec', script], cwd=self.folder, env=self.environment,
                               text=True, capture_output=True, timeout=10 * DEADLINE_S, check=False)
        if ended.returncode != 0 or (shown and not is_shown(ended.stdout, shown)):
            raise Failed(f'{script}printed\n{ended.stdout}{ended.stderr}')
        return True

    def follow(self, page: str) -> None:
        """Fails unless the commands print what the page shows. Reads one tab of each group."""
        tabs = TAB.findall(page)
        assert not tabs or self.language in tabs
        page = TAB.sub(lambda tab: tab[0] if tab[1] == self.language else '', page)

        blocks = BLOCK.findall(page)
        assert blocks, 'the page has no block to follow'
        for language, text, shown in blocks:
            if language != 'sh':
                file = self.folder / text.split()[1]  # the first comment names it
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_text(text)
            elif text.endswith(' &\n'):
                *before, worker = text.removesuffix(' &\n').splitlines(keepends=True)
                self.run(''.join(before), shown)
                self.test.spawn('worker', ['bash', '-c', f'cd "$0" && exec {worker}', self.folder],
                                self.environment)
            elif text.startswith(('pawl wf ls', 'pawl wf show')):  # a reader takes longer
                wait_until(text, functools.partial(self.run, text, shown))
            else:
                self.run(text, shown)
