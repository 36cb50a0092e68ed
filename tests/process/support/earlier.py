"""The programs of an earlier release, built from this repository's history: today's have to get on
with them."""
import fcntl
import os
import re
import subprocess

from cluster import ROOT, Failed

# Every release since this commit can be replaced by today's, one node at a time. It moves only when
# a release is made, and then to the release before that one: what nothing but older ones needed
# (`grep -rn 'earlier release'`) goes in the same change.
COMMIT = 'e4a328ccef50fba68a27fe4a156fd0d6fc31a777'

# Before these a node had no key. None of them gets into one cluster with today's; their backups do.
KEYLESS = '36205866219ca36aefbe4bdaab6fc4da08cc10e6'

VERSION = r'\"0.0.9\"'
PROGRAMS = ('pawld', 'pawl_command')
EXAMPLES = ('order-payment', 'order-inventory', 'order-shipping', 'order-review', 'order-feed',
            'order-audit')


def _run(words, **named):
    ended = subprocess.run(words, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                           **named)
    if ended.returncode != 0:
        said = ended.stdout.decode(errors='replace')
        raise Failed(f'`{" ".join(words)}` ended with {ended.returncode}:\n{said[-3000:]}')
    return ended.stdout


def _take_source(commit, source):
    """Files of a commit have its time, so that what was built from them stays built."""
    try:
        archive = subprocess.run(['git', 'archive', commit], cwd=ROOT, capture_output=True,
                                 check=True).stdout
    except (OSError, subprocess.CalledProcessError) as error:
        said = getattr(error, 'stderr', b'').decode(errors='replace').strip()
        raise Failed(
            f'the sources of the earlier release are not here ({said or error}). This test needs a '
            f'clone with its history: git fetch --depth 1 origin {commit}') from None
    os.makedirs(source, exist_ok=True)
    _run(['tar', '-x', '-C', source], input=archive)


class Earlier:
    """Where its programs are: pawld, pawl and the folder of the examples."""

    def __init__(self, commit=COMMIT, targets=PROGRAMS + EXAMPLES):
        self.source = os.path.join(ROOT, 'build', 'earlier', commit[:12])
        build = os.path.join(self.source, 'build')
        os.makedirs(os.path.dirname(self.source), exist_ok=True)
        with open(self.source + '.lock', 'w') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # two tests at once build it once
            _take_source(commit, self.source)
            # Quick to build: neither optimised across files, nor held against a newer compiler's
            # warnings. Whatever a commit is called, here it was released before today's.
            _run(['cmake', '-G', 'Ninja', '-S', self.source, '-B', build, '-DCMAKE_BUILD_TYPE=',
                  f'-DCMAKE_C_FLAGS=-O1 -w -UPAWL_VERSION -DPAWL_VERSION={VERSION}'])
            _run(['cmake', '--build', build, '--target', *targets])
        self.pawld = os.path.join(build, 'node', 'pawld')
        self.pawl_path = os.path.join(build, 'client', 'cli', 'pawl')
        self.examples = os.path.join(build, 'examples')


def level_of(source):
    """That of a release (proto/messages/peer_messages.h)."""
    with open(os.path.join(source, 'proto', 'peer_messages.h')) as file:
        return int(re.search(r'RELEASE_LEVEL = (\d+)', file.read())[1])
