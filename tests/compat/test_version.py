"""The version is defined in pawl_client.h, and everything else has the same one."""

import json
import re
import shutil
import subprocess

import pytest
import yaml
from releases import ROOT

STAMPED = (
    'package.json',
    'sdk/typescript/package.json',
    'sdk/typescript/package-lock.json',
    'sdk/typescript/src/version.ts',
    'sdk/go/doc.go',
    'sdk/go/pawlotel/go.mod',
    'sdk/python/src/pawl/__init__.py',
    'sdk/java/core/src/main/java/example/pawl/internal/Version.java',
    'sdk/java/pom.xml',
    'sdk/java/core/pom.xml',
    'sdk/java/test/pom.xml',
    'sdk/java/spring-boot-starter/pom.xml',
    'tests/sdk/drivers/java/pom.xml',
    'tests/sdk/transactions/java/pom.xml',
    'tests/bench/sdk/java/pom.xml',
    'examples/shop/notification/pom.xml',
    'examples/sdk/java.md',
    'packaging/launcher/pawl',
    'packaging/helm/pawl/Chart.yaml',
)


def _script(tree, *words):
    return subprocess.run(
        [tree / 'scripts' / 'version', *words], capture_output=True, text=True, check=False
    )


@pytest.fixture
def copy(tmp_path):
    for path in (*STAMPED, 'client/pawl_client.h', 'scripts/version', 'scripts/common.sh'):
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / path, tmp_path / path)
    return tmp_path


def test_manifests_and_programs_have_the_version(today):
    checked = _script(ROOT, '--check')
    assert (checked.returncode, checked.stderr) == (0, '')
    for name in ('pawld', 'pawl'):
        printed = subprocess.check_output([today.build / 'bin' / name, '--version'], text=True)
        assert printed == f'{name} {_script(ROOT).stdout}'


def test_a_new_version_is_detected_and_reaches_every_manifest(copy):
    header, lock = copy / 'client' / 'pawl_client.h', copy / STAMPED[2]
    header.write_text(re.sub(r'(VERSION_(MAJOR|MINOR|PATCH)) \d+', r'\1 41', header.read_text()))
    checked = _script(copy, '--check')
    assert checked.returncode == 1
    assert tuple(line.split()[0] for line in checked.stderr.splitlines()) == STAMPED

    expected = json.loads(lock.read_text())
    expected['version'] = expected['packages']['']['version'] = '41.41.41'
    assert (_script(copy, '--write').returncode, _script(copy, '--check').returncode) == (0, 0)
    assert json.loads(lock.read_text()) == expected  # the dependencies keep their versions
    assert all('41.41.41' in (copy / path).read_text() for path in STAMPED)
    chart = yaml.safe_load((copy / STAMPED[-1]).read_text())
    assert chart['version'] == chart['appVersion'] == '41.41.41'


def test_a_manifest_without_a_version_is_detected(copy):
    (copy / 'package.json').write_text('{}\n')
    checked = _script(copy, '--check')
    assert (checked.returncode, checked.stderr) == (1, 'package.json has no line with a version\n')
