"""The released versions of pawl, and a cached build of the last from this repository's history.

Run this file to build that release, and today's SDKs. The tests also build the release when they
first need it.
"""

import argparse
import fcntl
import os
import re
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
GO_DRIVER = 'build/sdk/go-driver'
GO_INTERPRETER = 'build/sdk/go-functions'
JAVA_DRIVER = 'tests/sdk/drivers/java/target/driver.jar'  # its manifest adds the SDK and libraries
JVM_QUICK_START = ('-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData')


class BuildError(Exception):
    """A release could not be built."""


@dataclass(frozen=True)
class Programs:
    """A build of a release, or today's."""

    source: Path
    build: Path

    @property
    def pawld(self):
        return str(self.build / 'bin' / 'pawld')

    @property
    def library(self):
        return (self.build / 'client' / 'libpawl.so').resolve()

    @property
    def cluster_version(self):
        (header,) = self.source.glob('proto/**/peer_messages.h')
        return int(re.search(r'RELEASE_LEVEL = (\d+)', header.read_text())[1])

    def use(self, test):
        """Makes the test start its next nodes, commands and examples from this build."""
        test.pawld, test.examples = self.pawld, str(self.build / 'examples')
        test.pawl_path = str(self.build / 'bin' / 'pawl')
        test.environment['PATH'] = f'{Path(self.pawld).parent}:{os.environ["PATH"]}'

    def compile(self, source, directory):
        """Returns a program that is compiled against this header and linked with this library."""
        program = directory / source.stem
        _run('cc', f'-I{self.source}', '-o', str(program), str(source), str(self.library), cwd=ROOT)
        return program

    def loading(self, environment):
        """Returns the environment in which a program loads this library."""
        return {**environment, 'LD_LIBRARY_PATH': str(self.library.parent)}


@dataclass(frozen=True)
class Release:
    name: str  # a commit between releases has the name of the release that it is tested with
    commit: str
    has_gateway: bool = False  # and SDKs, feed readers, the Kafka bridge, formation and a chart
    has_services: bool = False  # resource files, SQL, hooks, sign-on and the Java SDK
    has_serve: bool = False  # and starters and workflows as code
    has_files: bool = False  # and functions, blocks, compressed values and the run index
    has_keyed_schedules: bool = False  # and shared logins, late reports, functions in Go and Java
    has_indexed_archives: bool = False  # and `once`, paged functions and maintenance
    has_run_limits: bool = False  # and commits, deferred cancels, erasure and streams

    def __str__(self):
        return self.commit[:8]

    def build(self):
        """Returns the source tree of the release, with its programs under build/."""
        if self != LAST:
            raise BuildError(f'only the last release is built; use a sample of {self.name}')

        tree = _cache() / self.commit
        with tree.with_suffix('.lock').open('w') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not tree.exists():
                partial = tree.with_suffix('.partial')
                shutil.rmtree(partial, ignore_errors=True)
                _extract(self.commit, partial)
                _compile(partial, ('programs', 'pawl_shared'))
                _build_sdks(partial)
                _build_java(partial)
                partial.rename(tree)
        return tree

    def extract(self, tree: Path, *paths: str) -> None:
        """Creates a tree with these folders of the release, without building it."""
        _extract(self.commit, tree, *paths)

    def packages(self, folder: Path) -> list[Path]:
        """Returns pawl, pawl-kafka and pawl-sql for Debian, as the release's rules make them."""
        tree = self.build()
        configured = tree.with_suffix('.partial')  # the path that the build has recorded
        with tree.with_suffix('.lock').open('w') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            configured.unlink(missing_ok=True)
            configured.symlink_to(tree)
            try:
                _run('cpack', '--config', 'build/CPackConfig.cmake', '-B', str(folder),
                     '-D', 'CPACK_COMPONENTS_ALL=node;sql;kafka', cwd=tree)
            finally:
                configured.unlink()
        return list(folder.glob('*.deb'))

    def optimised(self):
        """Returns a directory that has the programs in bin/, built as they were shipped."""
        result = _cache() / f'{self.commit}-optimised'
        if not result.exists():
            with tempfile.TemporaryDirectory(dir=_cache()) as directory:
                tree, programs = Path(directory, 'source'), Path(directory, 'result', 'bin')
                _extract(self.commit, tree)
                _compile(tree, ('programs',), 'Release')
                shutil.copytree(tree / 'build/bin', programs)
                programs.parent.rename(result)
        return result

    def programs(self):
        tree = self.build()
        return Programs(tree, tree / 'build')


# Every release has stored samples. Only the programs of the last one are run.
RELEASES = (
    Release('0.1.0', '337e0ff21ae357f78d8e7eba3844b5b0eb219275'),
    Release('0.2.0', '6eebd39e3938a2457c19b9318ecccb6f55dec44b', has_gateway=True),
    Release('0.3.0', 'de53bc001b699e79501d898ba5dbcf71ceeadce6', has_gateway=True,
            has_services=True),
    Release('0.4.0', '7c0001175aec347d6660e6770fe104df88007444', has_gateway=True,
            has_services=True, has_serve=True),
    Release('0.5.0', '32dfe08e7ed9b84f5c1a9d5155feb7e144f2144f', has_gateway=True,
            has_services=True, has_serve=True, has_files=True),
    Release('0.6.0', 'f77c673c40a7af0533624d688dbec5fdf383a473', has_gateway=True,
            has_services=True, has_serve=True, has_files=True, has_keyed_schedules=True),
    Release('0.7.0', '93cd5a3abf54b4e94e4bffe74ff993edff8b45cb', has_gateway=True,
            has_services=True, has_serve=True, has_files=True, has_keyed_schedules=True,
            has_indexed_archives=True),
    Release('0.8.0', 'fd7a1a88732f503f9cc0116ffcbd786873a4a156', has_gateway=True,
            has_services=True, has_serve=True, has_files=True, has_keyed_schedules=True,
            has_indexed_archives=True, has_run_limits=True),
)
LAST = RELEASES[-1]
WITH_GATEWAY = tuple(release for release in RELEASES if release.has_gateway)
WITH_SERVICES = tuple(release for release in RELEASES if release.has_services)
WITH_SERVE = tuple(release for release in RELEASES if release.has_serve)
WITH_FILES = tuple(release for release in RELEASES if release.has_files)
WITH_KEYED_SCHEDULES = tuple(release for release in RELEASES if release.has_keyed_schedules)
WITH_INDEXED_ARCHIVES = tuple(release for release in RELEASES if release.has_indexed_archives)
WITH_RUN_LIMITS = tuple(release for release in RELEASES if release.has_run_limits)
VERSION_11 = RELEASES[2]
WITH_FUNCTIONS = {**dict.fromkeys(('python', 'typescript'), WITH_FILES),
                  **dict.fromkeys(('go', 'java'), WITH_KEYED_SCHEDULES)}
LANGUAGES = ('python', 'typescript', 'go', 'java')
SDKS = [(LAST, language) for language in LANGUAGES]

# The release with store format 4 and no keys. Its data is imported, not opened in place.
FORMAT_4 = Release('0.1.0', '7008bf8892afddfafe55053939ecd6d644edd82f')


def _cache():
    cache = Path(os.environ.get('XDG_CACHE_HOME') or Path.home() / '.cache') / 'pawl' / 'releases'
    cache.mkdir(parents=True, exist_ok=True)
    return cache


def _run(*words, cwd, stdin=None):
    done = subprocess.run(words, cwd=cwd, input=stdin, capture_output=True, check=False)
    if done.returncode != 0:
        output = (done.stdout + done.stderr).decode(errors='replace')[-3000:]
        raise BuildError(f'{" ".join(words)} exited with {done.returncode}:\n{output}')
    return done.stdout


def _extract(commit, tree, *paths):
    try:
        archive = _run('git', 'archive', commit, *paths, cwd=ROOT)
    except (BuildError, OSError) as error:
        raise BuildError(
            f'cannot read release {commit[:8]} from the git history: {error}\n'
            'The compatibility tests need a full clone. In a shallow clone, run '
            'git fetch --unshallow.'
        ) from None
    tree.mkdir()
    _run('tar', '-x', cwd=tree, stdin=archive)


def _describe_msgpack(tree):
    """Returns a prefix in which pkg-config finds msgpack under both of its names. Releases up to
    0.2.0 cannot use the description that msgpack-c 6.0.1 installs."""
    libraries = _run('sh', '-c', 'pkg-config --libs msgpack-c || pkg-config --libs msgpack',
                     cwd=tree).decode()
    folder = tree / 'msgpack' / 'lib' / 'pkgconfig'
    folder.mkdir(parents=True)
    for name in ('msgpack', 'msgpack-c'):
        (folder / f'{name}.pc').write_text(
            f'Name: {name}\nDescription:\nVersion: 0\nLibs: {libraries}')
    return tree / 'msgpack'


def _union_option() -> str:
    """Releases up to 0.8.0 expect `{0}` to clear a whole union. From version 15, GCC does so only
    with this option, which earlier versions reject."""
    option = '-fzero-init-padding-bits=unions'
    probe = subprocess.run([os.environ.get('CC', 'cc'), option, '-E', '-'], input=b'',
                           capture_output=True, check=False)
    return option if probe.returncode == 0 else ''


def _compile(tree, targets, build_type=''):
    # -w: a newer compiler must not fail an old release. $ORIGIN lets the tree be renamed.
    # The launcher replaces ccache, which only slows down a build that is never repeated.
    options = (f'-DCMAKE_BUILD_TYPE={build_type}',
               f'-DCMAKE_C_FLAGS=-w {_union_option()} {"" if build_type else "-O0"}',
               '-DCMAKE_BUILD_RPATH_USE_ORIGIN=ON', '-DBUILD_TESTING=OFF',
               '-DCMAKE_C_COMPILER_LAUNCHER=env')
    _run('cmake', '-G', 'Ninja', '-S', '.', '-B', 'build', *options,
         f'-DCMAKE_PREFIX_PATH={_describe_msgpack(tree)}', cwd=tree)
    jobs = str(len(os.sched_getaffinity(0)))
    _run('cmake', '--build', 'build', '--parallel', jobs, '--target', *targets, cwd=tree)


def build_typescript(tree):
    """Builds the TypeScript SDK, unless it is current. The first build downloads its tools."""
    _run('node', 'sdk/typescript/build.js', cwd=tree)


def _build_sdks(tree):
    build_typescript(tree)
    driver = tree / 'tests' / 'sdk' / 'drivers' / 'go'
    _run('go', 'build', '-buildvcs=false', '-o', str(tree / GO_DRIVER), cwd=driver)
    _run('go', 'build', '-buildvcs=false', '-o', str(tree / GO_INTERPRETER),
         cwd=tree / 'tests/sdk/functions/go')


def _build_java(tree):
    """Builds the SDK's jars and the conformance driver, but no example or benchmark."""
    options = f'MAVEN_OPTS={" ".join(JVM_QUICK_START)} {os.environ.get("MAVEN_OPTS", "")}'
    _run('env', options, 'mvn', '--batch-mode', '--quiet', '--file', 'tests/sdk/pom.xml',
         '--projects', ':driver,:pawl-test,:pawl-spring-boot-starter', '--also-make', 'package',
         cwd=tree)


def compile_java(output, class_path, *sources):
    _run('javac', *(f'-J{option}' for option in JVM_QUICK_START), '-parameters', '-proc:none',
         '-encoding', 'UTF-8', '-d', str(output), '-cp', str(class_path), *map(str, sources),
         cwd=ROOT)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--baseline', action='store_true',
                        help='build only the optimised programs that scripts/bench compares with, '
                             'and also print their source tree')
    options = parser.parse_args()

    try:
        if options.baseline:
            print(LAST.optimised(), LAST.build(), sep='\n')
            return
        print(f'{LAST}: {LAST.build()}', flush=True)
        _build_sdks(ROOT)
        _run('scripts/build-java', cwd=ROOT)
    except BuildError as error:
        sys.exit(str(error))


if __name__ == '__main__':
    main()
