"""A new field of the API breaks no Java caller."""

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from releases import JAVA_DRIVER, JVM_QUICK_START, LAST, ROOT, WITH_SERVICES, Release, compile_java

API = 'sdk/java/core/src/main/java/example/pawl/Api.java'
DOCUMENT = 'docs/reference/openapi.json'
CALLER = '''
import example.pawl.Api;
import example.pawl.internal.Json;
import java.util.Arrays;

class %s {
  public static void main(String[] arguments) throws Exception {
    var built = new Api.WorkflowError("type", 400L, "title", null, "instance"%s);
    var read = (Api.WorkflowError) Json.CODEC.read(arguments[0].getBytes(), built.getClass());
    Long status = read.status();
    System.out.println(Arrays.asList(built.title(), built.instance(), status));
    System.out.println(new String(Json.CODEC.write(Arrays.asList(built, read))));
  }
}
'''
BUILT = {'type': 'type', 'status': 400, 'title': 'title', 'detail': None, 'instance': 'instance'}
ANSWER = {**BUILT, 'status': 500, 'count': 3, 'note': 'new', 'flag': True, 'last': 'newer'}


@pytest.fixture
def tree(tmp_path: Path) -> Path:
    """A copy of the generator with its inputs."""
    shutil.copytree(ROOT / 'sdk/java', tmp_path / 'sdk/java',
                    ignore=shutil.ignore_patterns('target'))
    (tmp_path / DOCUMENT).parent.mkdir(parents=True)
    shutil.copy(ROOT / DOCUMENT, tmp_path / DOCUMENT)
    return tmp_path


def generate(tree: Path, *options: str) -> None:
    subprocess.run([sys.executable, tree / 'sdk/java/generate_api.py', *options], check=True)


def add_field(tree: Path, position: int, name: str, kind: str, *required: str) -> None:
    document = json.loads((tree / DOCUMENT).read_text())
    schema = document['components']['schemas']['WorkflowError']
    members = list(schema['properties'].items())
    members.insert(position, (name, {'type': kind}))
    schema.update(properties=dict(members), required=[*schema.get('required', ()), *required])
    (tree / DOCUMENT).write_text(json.dumps(document))


def test_callers_of_two_releases_survive_new_fields(tree: Path) -> None:
    # The first release's document and records, so that no real new field changes this case.
    released = tree / 'released'
    WITH_SERVICES[0].extract(released, DOCUMENT, 'sdk/java')
    shutil.copy(released / DOCUMENT, tree / DOCUMENT)
    shutil.rmtree((tree / API).parent)
    shutil.copytree((released / API).parent, (tree / API).parent)
    (tree / 'sdk/java/released_api.json').write_text('{}')
    generate(tree, '--freeze')
    first, second, libraries = tree / 'First.java', tree / 'Second.java', ROOT / JAVA_DRIVER
    first.write_text(CALLER % ('First', ''))
    compile_java(tree / 'First', libraries, tree / API, first)
    shutil.rmtree(tree / 'First/example')

    add_field(tree, 0, 'count', 'integer', 'count', 'status')
    add_field(tree, 3, 'note', 'string')
    add_field(tree, 7, 'flag', 'boolean')
    generate(tree, '--freeze')
    second.write_text(CALLER % ('Second', ', 7L, "note", true'))
    compile_java(tree / 'Second', libraries, tree / API, second)
    shutil.rmtree(tree / 'Second/example')

    add_field(tree, 1, 'last', 'string')
    generate(tree)
    compile_java(tree / 'new', libraries, tree / API, first, second)  # the sources stay valid too
    for name, added in (('First', {'count': None, 'note': None, 'flag': False}),
                        ('Second', {'count': 7, 'note': 'note', 'flag': True})):
        accessed, values = subprocess.check_output(
            ['java', *JVM_QUICK_START, '-cp', f'{name}:new:{libraries}', name, json.dumps(ANSWER)],
            cwd=tree, text=True).splitlines()
        assert accessed == '[title, instance, 500]'
        assert json.loads(values) == [{**BUILT, **added, 'last': None}, ANSWER]


def test_records_are_current(tree: Path) -> None:
    generate(tree)
    assert (tree / API).read_text() == (ROOT / API).read_text(), 'run scripts/generate'


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_released_records_are_frozen(release: Release) -> None:
    frozen = set()
    for name, record in json.loads((ROOT / 'sdk/java/released_api.json').read_text()).items():
        parameters = [f'{kind} {member}' for member, kind in record['components'].items()]
        frozen |= {(name, ', '.join(parameters[:count])) for count in record['constructors']}
    source = ' '.join((release.build() / API).read_text().split())
    released = set(re.findall(r'public record (\w+)\( ?(.*?)\)', source))
    assert released
    assert released - frozen == set(), 'run sdk/java/generate_api.py --freeze after a release'
