"""Builds the images with buildah, on a Debian root from debootstrap instead of a registry's."""
import contextlib
import dataclasses
import fcntl
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

from cluster import ROOT, Failed
from fresh_root import CACHE, bootstrap

STORE = CACHE / 'images'
TOOLS = pathlib.Path(ROOT, 'build', 'tools')
BASE = 'localhost/debian:trixie-slim'
BASE_PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
LOCAL_AUTHORITIES = '/usr/local/share/ca-certificates'
STORE_OPTIONS = [f'--root={STORE}/root', f'--runroot={STORE}/run']
BUILD_OPTIONS = ['--isolation=chroot', '--pull-never', '--layers', '--force-rm']
if os.path.isdir(LOCAL_AUTHORITIES):  # a mirror may need them
    BUILD_OPTIONS.append(f'--volume={LOCAL_AUTHORITIES}:{LOCAL_AUTHORITIES}:ro')
# What Debian's slim image leaves out.
SLIM = ('usr/share/doc', 'usr/share/info', 'usr/share/locale', 'usr/share/man')


def cluster_tool(name):
    """Returns the path of a program that scripts/install --integration provides."""
    path = shutil.which(name, path=f'{CACHE}/kubernetes/bin:{os.environ["PATH"]}:/usr/sbin')
    if path is None:
        raise Failed(f'{name} is not installed; run scripts/install --integration')
    return path


def tool(name):
    """Like cluster_tool, but prefers build/tools, which scripts/install --tests fills."""
    return shutil.which(name, path=TOOLS) or cluster_tool(name)


def run(*words, **named):
    """Returns the standard output of a command that must succeed."""
    words = [str(word) for word in words]
    ended = subprocess.run(words, capture_output=True, text=True, check=False, **named)
    if ended.returncode != 0:
        raise Failed(f'{" ".join(words)}\n{ended.stdout[-4000:]}{ended.stderr[-4000:]}')
    return ended.stdout


def environment():
    # TMPDIR holds the compiler cache of RUN --mount=type=cache.
    return {**os.environ, 'TMPDIR': str(STORE)}


def buildah(*words):
    return run('buildah', *STORE_OPTIONS, *words, env=environment()).strip()


def slim(root):
    """Gives a root from debootstrap the settings of Debian's slim image."""
    for folder in (*SLIM, 'var/cache/apt', 'var/lib/apt/lists'):
        shutil.rmtree(root / folder)
        (root / folder).mkdir()
    (root / 'etc/dpkg/dpkg.cfg.d/slim').write_text(
        ''.join(f'path-exclude /{folder}/*\n' for folder in SLIM)
        + 'path-include /usr/share/doc/*/copyright\n')
    (root / 'etc/apt/apt.conf.d/no-cache').write_text(
        'Dir::Cache::pkgcache "";\nDir::Cache::srcpkgcache "";\n'
        'DPkg::Post-Invoke {"rm -f /var/cache/apt/archives/*.deb";};\n')


def _import_base(root):
    slim(root)
    container = buildah('from', 'scratch')
    buildah('add', container, root, '/')
    buildah('config', '--env', BASE_PATH, container)
    buildah('commit', '--rm', container, BASE)


def _ensure_base():
    if BASE in buildah('images', '--format', '{{.Name}}:{{.Tag}}').split():
        return
    with tempfile.TemporaryDirectory(dir=CACHE) as directory:
        root = pathlib.Path(directory, 'root')
        bootstrap('trixie', root)
        _import_base(root)


@contextlib.contextmanager
def locked_store():
    """Gives one case at a time the store, with the base image in it."""
    STORE.mkdir(parents=True, exist_ok=True)
    with open(STORE / 'lock', 'w') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # a concurrent case then finds the layers
        _ensure_base()
        yield


def build(name, containerfile, context=ROOT):
    """Keeps the layers of the latest build of each image, and deletes all others."""
    file = pathlib.Path(context, containerfile)
    options = [*BUILD_OPTIONS, f'--file={file}', f'--build-arg=BASE={BASE}']
    with locked_store():
        # Only a tag protects the layers of a stage from pruning.
        for stage in re.findall(r'^FROM \S+ AS (\S+)', file.read_text(), re.M):
            if stage != 'packaged':  # tests/arm64 builds that one
                buildah('build', *options, f'--target={stage}', f'--tag={name}-{stage}', context)
        buildah('build', *options, f'--tag={name}', context)
        with contextlib.suppress(Failed):  # a concurrent run may have mounted an older image
            buildah('rmi', '--prune')


@dataclasses.dataclass(frozen=True)
class Image:
    root: pathlib.Path
    config: dict  # Entrypoint, Cmd, Env, User and WorkingDir, as in the OCI specification


def mount(test, name):
    """Returns an image that is mounted until the case ends."""
    container = buildah('from', '--pull-never', name)
    test.defer(buildah, 'rm', container)
    config = json.loads(buildah('inspect', '--type=image', name))['OCIv1']['config']
    return Image(pathlib.Path(buildah('mount', container)), config)
