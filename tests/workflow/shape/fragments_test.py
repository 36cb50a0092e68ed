"""The tasks that the manual shows escape their data, and need no other `${ }`.

A fragment lacks the rest of its definition, so only the warnings about one argument count.
Usage: fragments_test.py PAWL SOURCE_DIR
"""

import json
import pathlib
import re
import subprocess
import sys
import tempfile
import textwrap
from collections.abc import Iterator
from typing import Any

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / 'definition'))
from linter_test import load

REASONS = {'unescaped-text', 'literal-expression', 'code-injection', 'sql-injection'}
HEADER = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'fragment', 'version': '1.0.0'}


def definitions_of(page: pathlib.Path) -> Iterator[dict[str, Any]]:
    for block in re.findall(r'^ *```yaml\n(.*?)^ *```', page.read_text(), re.M | re.S):
        try:
            value = load(textwrap.dedent(block))
        except yaml.YAMLError:
            continue

        if isinstance(value, list):
            value = {'do': value}
        if isinstance(value, dict) and 'do' in value:
            secrets = sorted(set(re.findall(r'\$secrets\.([\w-]+)', block)))
            yield {'document': HEADER, 'use': {'secrets': secrets}} | value


def findings_of(pawl: pathlib.Path, definitions: dict[str, Any]) -> Any:
    with tempfile.TemporaryDirectory() as folder:
        for name, definition in definitions.items():
            pathlib.Path(folder, name).write_text(json.dumps(definition))

        command = [str(pawl), 'def', 'lint', '-o', 'json', *definitions]
        done = subprocess.run(command, cwd=folder, capture_output=True, check=False)
    return json.loads(done.stdout)


def main() -> None:
    pawl, source = pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(sys.argv[2]).resolve()
    definitions = {
        f'{page.parent.name}-{page.stem}-{number}': definition
        for page in (source / 'README.md', *source.glob('docs/**/*.md'))
        for number, definition in enumerate(definitions_of(page), 1)
    }
    mistake = {'call': 'api.crm', 'with': {'method': 'get', 'path': '/users?name=${ .name }'}}
    control = {'document': HEADER, 'do': [{'find': mistake}]}

    findings = findings_of(pawl, definitions | {'control': control})
    alarms = [each for each in findings if each['reason'] in REASONS]
    assert [each['file'] for each in alarms] == ['control'], alarms
    assert "'| @uri'" in alarms[0]['message']

    # Lint follows the data only in a definition without errors.
    incomplete = {each['file'] for each in findings if each['severity'] == 'error'} - {'control'}
    print(f'{len(definitions)} fragments; incomplete: {sorted(incomplete)}')
    assert len(incomplete) < len(definitions) / 4


if __name__ == '__main__':
    main()
