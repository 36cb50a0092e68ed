"""Values that a release's Java SDK stored read back equal, and today's SDK writes the same JSON.

Each sample has a finished and an open run of a safe and of an unsafe function. The open run must
end exactly as the finished one did, that of the unsafe function on the release's SDK. Record the
samples on Java 17. A recording has no network, so Maven's cache must have the libraries of
STARTERS.
"""

import functools
import itertools
import re
import shutil
import subprocess
import zipfile
from pathlib import Path
from typing import Any

from code_programs import Programs
from releases import JAVA_DRIVER, JVM_QUICK_START, ROOT, WITH_RUN_LIMITS, Release, compile_java
from stored.sample import NODE_FILES, Kind, Sample, each_sample, stored_node

PROGRAMS = Path(__file__).with_name('programs')
FUNCTIONS = ('unsafe', 'safe')
BOOT_APPLICATION = 'examples/shop/notification/target/notification.jar'
# The step of CHANGELOG.md for an application that comes from Spring Boot 3.
UPGRADED = '''
class Upgraded {
  @org.springframework.context.annotation.Bean
  @org.springframework.core.annotation.Order(-1)
  org.springframework.boot.jackson.autoconfigure.JsonMapperBuilderCustomizer jackson2() {
    return example.pawl.JacksonCodec::useJackson2Formats;
  }
}'''
BOOT_PROJECT = '''<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>app</groupId><artifactId>parcels</artifactId><version>1</version>
  <dependencies><dependency>
    <groupId>org.springframework.boot</groupId><artifactId>%s</artifactId><version>%s</version>
  </dependency></dependencies>
</project>'''
# The starter that brings Spring Boot's mapper, which is that of Jackson 2 in Spring Boot 3.
STARTERS = {'jackson-2': None, 'boot-3': ('spring-boot-starter-json', '3.5.16'),
            'boot-4': ('spring-boot-starter-jackson', '4.0.10')}


def _spawn(programs: Programs, class_path: str, *words: str) -> Any:
    """Compiles and starts the program in the test's directory."""
    folder = Path(programs.test.directory)
    compile_java(folder / 'classes', class_path, *folder.glob('*.java'))
    main = 'BootParcels' if (folder / 'BootParcels.java').exists() else 'Parcels'
    return programs.test.spawn('parcels', [
        'java', *JVM_QUICK_START, '-Duser.timezone=UTC', '-cp', f'{folder}/classes:{class_path}',
        main, folder / 'ledger', *words], programs.environment)


def _run(programs: Programs, class_path: str, *words: str) -> list[str]:
    """Runs the program to its end, and returns the ledger."""
    program = _spawn(programs, class_path, *words)
    assert program.wait(120) == 0, program.log()
    return Path(programs.test.path('ledger')).read_text().splitlines()


def _record(starter: tuple[str, str] | None, test: Any, release: Release) -> Any:
    tree, class_path = release.build(), []
    shutil.copy(PROGRAMS / 'Parcels.java', test.directory)
    if starter:
        shutil.copy(PROGRAMS / 'BootParcels.java', test.directory)
        test.write('pom.xml', BOOT_PROJECT % starter)
        subprocess.run(['mvn', '--offline', '--quiet',
                        'org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies'],
                       cwd=test.directory, check=True)
        class_path += [*Path(test.directory).glob('target/dependency/*.jar'),
                       *tree.glob('sdk/java/spring-boot-starter/target/*.jar')]

    test.cluster(1).form()
    old = Programs(test)
    ledger = _run(old, ':'.join(map(str, [*class_path, tree / JAVA_DRIVER])), 'record')
    return {'ledger': ledger,
            'outputs': {name: old.output(f'{name}-finished') for name in FUNCTIONS}}


KINDS = [Kind(f'values-{name}', WITH_RUN_LIMITS[:1], functools.partial(_record, starter),
              (*NODE_FILES, '*.java')) for name, starter in STARTERS.items()]


def _class_path(test: Any) -> str:
    """Returns today's SDK, with Spring Boot's libraries if the stored program needs them."""
    if not Path(test.path('BootParcels.java')).exists():
        return str(ROOT / JAVA_DRIVER)
    with zipfile.ZipFile(ROOT / BOOT_APPLICATION) as application:
        return ':'.join(application.extract(name, test.directory)
                        for name in application.namelist() if name.endswith('.jar'))


def _resume(test: Any, name: str) -> Programs:
    """Starts the node, and leaves the stored program only one of its functions."""
    source = Path(test.path('Parcels.java'))
    other = rf'new Parcels\(ledger, "(?!{name}")[^;]*;'
    source.write_text(re.sub(other, '', source.read_text()))
    stored_node(test).start()
    return Programs(test, itertools.count(1000))  # for unused idempotency keys


def _finish(test: Any, stored: Any, name: str, class_path: str, *options: str) -> None:
    new = _resume(test, name)
    ledger = _run(new, class_path, 'finish', *options)

    assert new.output(f'{name}-open') == stored['outputs'][name]
    # The finished run had two steps, then its client read the state, then it had a last step.
    finished = [line for line in stored['ledger'] if line.startswith(f'{name}-finished ')]
    assert len(finished) == 4
    assert ledger == [line.replace('-finished', '-open', 1) for line in finished[2:]]


@each_sample(KINDS[0])
def test_the_released_sdk_finishes_the_unsafe_function(test: Any, sample: Sample) -> None:
    _finish(test, sample.unpack(test), 'unsafe', str(sample.release.build() / JAVA_DRIVER))


@each_sample(KINDS[0], KINDS[2])
def test_values_are_read_and_written_as_before(test: Any, sample: Sample) -> None:
    stored = sample.unpack(test)
    _finish(test, stored, 'safe', _class_path(test))


@each_sample(KINDS[1])
def test_one_bean_keeps_the_values_of_spring_boot_3(test: Any, sample: Sample) -> None:
    stored = sample.unpack(test)
    test.write('Upgraded.java', UPGRADED)
    _finish(test, stored, 'safe', _class_path(test), '--spring.main.sources=Upgraded')


@each_sample(KINDS[1])
def test_without_it_they_are_read_and_a_different_replay_pauses(test: Any, sample: Sample) -> None:
    stored = sample.unpack(test)
    new = _resume(test, 'safe')
    _spawn(new, _class_path(test), 'finish')

    assert 'ON_HOLD' in new.incident('safe-open')
    (state,) = Path(test.path('ledger')).read_text().splitlines()  # and no step
    recorded = [line for line in stored['ledger'] if line.startswith('safe-finished ')][2]
    assert state == recorded.replace('-finished', '-open', 1)
