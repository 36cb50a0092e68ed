"""pawl serve --check, and the schema for editors."""
import json
import re
from pathlib import Path
from typing import Any

import jsonschema
import yaml

from cluster import ROOT
from machines import Site, webhook
from mail_server import make_certificate

SCHEMA = json.loads(Path(ROOT, 'packaging/pawl.schema.json').read_text())
REFERENCE = Path(ROOT, 'docs/reference/pawl-yaml.md')


def test_every_mistake_has_its_line(test: Any) -> None:
    text = (Path(__file__).parent / 'files/mistakes.yaml').read_text()
    expected = {number: line.split(' # ')[1]
                for number, line in enumerate(text.splitlines(), 1) if ' # ' in line}
    test.environment['TOKEN'] = 'first-0123456789abcdef'
    outcome = test.pawl('serve', test.write('pawl.yaml', text), '--check')
    found = re.findall(r'pawl.yaml:(\d+):\d+: (.*)', outcome.err)
    assert [int(number) for number, _ in found] == list(expected), outcome.err
    assert [message for number, message in found if expected[int(number)] not in message] == []
    assert outcome.code == 2
    assert not jsonschema.Draft202012Validator(SCHEMA).is_valid(yaml.safe_load(text))


def test_the_example_of_the_reference(test: Any) -> None:
    text = re.findall(r'```yaml\n(.*?)```', REFERENCE.read_text(), re.S)[0]
    jsonschema.validate(yaml.safe_load(text), SCHEMA)
    make_certificate(Path(test.path('tls.pem')))
    test.environment['STOCK_URL'] = f'postgresql://{test.unused_address()}/stock'
    path = test.write('pawl.yaml', '\ufeff' + text.replace('\n', '\r\n'))
    assert 'is valid' in test.pawl_ok('serve', path, '--check').out
    assert not Path(test.path('pawl-data')).exists()
    test.write('tls.key', 'no key')
    line = text[:text.index('tls:')].count('\n') + 1
    assert f'pawl.yaml:{line}:' in test.pawl('serve', path, '--check').err


def test_a_program_names_the_setting_that_it_rejects(test: Any) -> None:
    # The messages also contain the text of the valid settings before the wrong ones.
    path = test.write('pawl.yaml', """http:
  corsOrigins:
    - https://app.example.com
    - https://app.example.com/path
    - https://other.example.com
namespaces:
  shop:
    connect:
      allow:
        - private
        - 10.0.0.0/99
""")
    outcome = test.pawl('serve', path, '--check')
    assert re.findall(r'pawl.yaml:(\d+):', outcome.err) == ['4', '11'], outcome.err


def test_an_older_hold_names_the_valid_versions(test: Any) -> None:
    path = test.write('pawl.yaml', 'node:\n  maxClusterVersion: 13\n')
    outcome = test.pawl('serve', path, '--check')
    assert re.search(r'pawl.yaml:2:22: .*"13" is not a cluster version', outcome.err), outcome.err


def keys_of(schema: Any) -> set[str]:
    if not isinstance(schema, dict):
        return set()
    return set(schema.get('properties', ())).union(*map(keys_of, schema.values()))


def test_the_reference_has_every_key() -> None:
    code = ' '.join(re.findall(r'`([^`\n]+)`', REFERENCE.read_text()))
    assert keys_of(SCHEMA) - set(re.findall(r'\w+', code)) == set()


def test_a_rule_without_an_identity_fails_the_check_but_not_a_start(test: Any) -> None:
    rule = webhook('/a', 'order', {'file': 'token'})
    del rule['start']['requestId']
    test.write('token', 'first-0123456789abcdef')
    shop = {'connect': False, 'webhooks': {'in': [rule]}}
    [machine] = Site(test, namespaces={'shop': shop}).start()
    machine.deploy('shop', 'order', {'set': {'done': True}})

    for status in (200, 503):
        machine.expect(status, 'webhooks', '/a', {'id': 'a'}, 'first-0123456789abcdef')
    for option in ('--check', '--reload'):
        outcome = test.pawl(*machine.words(), option)
        assert outcome.code != 0 and "needs a 'requestId'" in outcome.err, outcome
