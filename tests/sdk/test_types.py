"""Generated types pass each language's tools, carry JSON unchanged, and find a renamed field."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys

import pytest

from cluster import ROOT
from gateway import Gateway
from typed_programs import PROGRAMS

VENV = f'{ROOT}/build/tools/venv/bin'
NODE = f'{ROOT}/sdk/typescript/node_modules'
GUIDE = pathlib.Path(ROOT, 'examples/sdk/types.md').read_text()
SHOP = pathlib.Path(ROOT, 'examples/shop')
BUILD = {
    'python': [f'{VENV}/mypy', '--strict', f'--cache-dir={ROOT}/build/mypy-types', '.'],
    'ts': [f'{NODE}/.bin/tsc'],
    'go': ['go', 'build', '-buildvcs=false', '-o', 'main'],
}
# The shop's sources that use `orderId`, the options of `pawl def types`, and the build command.
# The libraries of the Spring Boot service are inside its jar.
JAVAC = ['sh', '-c', f'jar xf {SHOP}/notification/target/notification.jar BOOT-INF/lib && javac '
         '-J-XX:TieredStopAtLevel=1 -Xlint:all -Werror -cp "BOOT-INF/lib/*" -d out *.java']
SERVICES = {
    'python': (['inventory.py', 'web.py'], [], BUILD['python']),
    'ts': (['payment/payment.ts'], [], BUILD['ts']),
    'go': (['shipping/main.go'], [], BUILD['go']),
    'java': (['notification/src/main/java/shop/Notifications.java'], ['--package', 'shop'], JAVAC),
}
RUN = {'python': [sys.executable, 'main.py'], 'ts': ['node', 'main.js'], 'go': ['./main']}
LINT = {
    'python': [[f'{VENV}/ruff', 'format', '--no-cache', '--diff', 'odd_types.py'],
               [f'{VENV}/ruff', 'check', '--no-cache', '--select=B,E,F,I,UP,W',
                '--target-version=py311', 'odd_types.py']],
    'ts': [[f'{NODE}/.bin/prettier', '--check', 'odd_types.ts'],
           [f'{NODE}/.bin/eslint', f'--config={ROOT}/sdk/typescript/eslint.config.js',
            'odd_types.ts']],
    'go': [['sh', '-c', '! gofmt -d odd_types.go | grep .'], ['go', 'vet'],
           [f'{ROOT}/build/tools/staticcheck']],
}
# The calls that the guide only mentions in comments, and the text before which they are inserted.
OTHER_CALLS = {
    'python': ('    workflow = ', '    print(client.execute(PAY, PayInput(total=7))["receiptId"])'),
    'ts': ('const workflow = ',
           'console.log((await new Client().execute(PAY, { input: { total: 7 } })).receiptId);'),
    'go': ('    // Or ', """
    started, err := PayDefinition.Start(ctx, client, PayInput{Total: 7}, api.StartRequest{})
    if err != nil { log.Fatal(err) }
    first, err := PayDefinition.Result(ctx, started)
    if err != nil { log.Fatal(err) }
    fmt.Println(first.ReceiptID)"""),
}

TEXT = 'a */ b /* """ \'\' `` \\u000a \\N @ts-ignore <b> & ü 😀\n+build x\r\u2028\u202e\0 "\\'
PLAIN = ['class_', 'str', 'list', 'l', 'type', 'func', 'default', 'toString', 'orderId', 'order_id',
         'MarshalJSON', '_', 'new', 'constructor']
ODD = ['class', '__private', '1st', '-', 'a,b', 'a b', 'größe', '名前', '😀', TEXT]


def strings(names, **more):
    properties = {name: {'type': 'string', 'description': TEXT} for name in names} | more
    return {'type': 'object', 'required': names, 'properties': properties, 'description': TEXT}


def maybe(kind):
    return {'type': [kind, 'null']}


SCHEMA = {
    'title': 'Everything', 'type': 'object', 'required': ['plain', 'odd', 'count', 'nothing'],
    'properties': {
        'plain': strings(PLAIN) | {'title': 'string'},
        'odd': strings(ODD, absent={'type': 'string'}) | {'title': TEXT},
        'count': {'type': 'integer'}, 'nothing': maybe('number'), 'zero': {'type': 'boolean'},
        'cleared': maybe('string'), 'absent': maybe('string'), 'given': maybe('integer'),
        'choices': {'type': 'array', 'items': {'enum': ['a', TEXT, None]}},
        'empty': {'type': 'array'}, 'any': {},
        'trees': {'type': 'object', 'additionalProperties': {'$ref': '#/$defs/tree'}},
        'both': {'allOf': [{'$ref': '#/$defs/base'}, strings(['extra'])]},
    },
    '$defs': {
        'base': strings(['id']),
        'tree': {'type': 'object', 'required': ['children'], 'properties': {
            'children': {'type': 'array', 'items': {'$ref': '#/$defs/tree'}},
            'next': {'anyOf': [{'$ref': '#/$defs/tree'}, {'type': 'null'}]},
            'root': {'$ref': '#'}}},
    },
}
VALUE = {
    'plain': {name: name for name in PLAIN}, 'odd': {name: name for name in ODD},
    'count': 2 ** 40, 'nothing': None, 'zero': False, 'cleared': None, 'given': 0,
    'choices': [TEXT, None], 'empty': [], 'any': {'a': [1]}, 'both': {'id': 'a', 'extra': 'b'},
    'trees': {'a': {'children': [{'children': []}], 'next': {'children': []}}},
}
# Each program gives the value its generated type, and prints it as JSON.
ECHO = {
    'python': ('main.py', f"""import json
from odd_types import Everything
value: Everything = {VALUE!r}
print(json.dumps(value))
"""),
    'ts': ('main.ts', f"""import type {{ Everything }} from './odd_types.js';
const value: Everything = {json.dumps(VALUE)};
console.log(JSON.stringify(value));
"""),
    'go': ('main.go', """package main
import ("encoding/json"; "os")
func main() {
    var value Everything
    if err := json.NewDecoder(os.Stdin).Decode(&value); err != nil { panic(err) }
    if err := json.NewEncoder(os.Stdout).Encode(value); err != nil { panic(err) }
}
"""),
}


class Project:
    """A folder in which each language finds the SDK of this checkout."""

    def __init__(self, test):
        self.test, self.folder = test, pathlib.Path(test.path('project'))
        (self.folder / 'node_modules').mkdir(parents=True)
        (self.folder / 'node_modules/pawl-sdk').symlink_to(f'{ROOT}/sdk/typescript')
        (self.folder / 'node_modules/@types').symlink_to(f'{NODE}/@types')
        self.write('package.json', '{"type": "module"}')
        self.write('tsconfig.json', json.dumps({'compilerOptions': {
            'strict': True, 'exactOptionalPropertyTypes': True, 'skipLibCheck': True,
            'target': 'es2022', 'lib': ['es2022'], 'module': 'nodenext', 'types': ['node']}}))
        self.write('go.mod', 'module example\ngo 1.27\nrequire pawl.example/pawl v0.0.0\n'
                             f'replace pawl.example/pawl => {ROOT}/sdk/go\n')
        source = f'{ROOT}/sdk/python/src'
        self.environment = test.environment | {
            'HOME': os.environ['HOME'], 'MYPYPATH': source, 'PYTHONPATH': source}

    def write(self, name, text):
        (self.folder / name).write_text(text)

    def replace(self, name, old, new):
        text = (self.folder / name).read_text()
        assert old in text
        self.write(name, text.replace(old, new))

    def run(self, *words, stdin='', fails=False):
        done = subprocess.run(words, cwd=self.folder, env=self.environment, input=stdin, text=True,
                              capture_output=True, check=False)
        assert (done.returncode != 0) == fails, done.stdout + done.stderr
        return done.stdout + done.stderr if fails else done.stdout

    def generate(self, source, language, *words):
        self.run(self.test.pawl_path, 'def', 'types', source, '--lang', language, *words)

    def generate_odd(self, language):
        self.write('odd.json', json.dumps({
            'document': {'dsl': '1.0.3', 'namespace': 'a', 'name': 'odd', 'version': '1.0.0',
                         'metadata': {'pawl': {'steps': {
                             'odd': {'input': SCHEMA, 'output': {'type': 'null'}},
                             '2fa.send': {'output': maybe('array')}}}}},
            'do': [{'only': {'call': 'undeclared'}}]}))
        self.generate('odd.json', language)


@pytest.fixture
def project(test):
    return Project(test)


@pytest.mark.parametrize('language', BUILD)
def test_any_text_compiles_and_keeps_its_json(project, language):
    project.generate_odd(language)
    project.write(*ECHO[language])
    project.run(*BUILD[language])
    sent = json.dumps(VALUE | {'unknown': 1})
    assert json.loads(project.run(*RUN[language], stdin=sent)) == VALUE


def test_any_text_keeps_its_json_in_java(project):
    project.generate_odd('java')
    project.write('Main.java', """class Main {
      public static void main(String[] words) throws java.io.IOException {
        var codec = example.pawl.Connection.fromEnvironment().codec();
        Object value = codec.read(System.in.readAllBytes(), OddTypes.Everything.class);
        System.out.writeBytes(codec.write(value));
      }
    }""")
    project.run(*JAVAC)
    echoed = project.run('java', '-cp', 'out:BOOT-INF/lib/*', 'Main',
                         stdin=json.dumps(VALUE | {'unknown': 1}))
    # Java omits an optional field that is null.
    assert json.loads(echoed) == {name: VALUE[name] for name in VALUE.keys() - {'cleared'}}


@pytest.mark.integration
@pytest.mark.parametrize('language', LINT)
def test_any_text_passes_formatters_and_linters(project, language):
    project.generate_odd(language)
    project.write(*ECHO[language])
    for words in LINT[language]:
        project.run(*words)


@pytest.mark.parametrize('language, wrong_result, wrong_input', [
    ('python', (') -> Receipt:\n    return', ') -> object:\n    return'),
     ('PayInput(total=', 'Charge(amount=')),
    ('ts', ('({ receiptId:', '({ id:'), ('{ total:', '{ amount:')),
    ('go', ('[Charge]) (Receipt, error) {\n    return Receipt{',
            '[Charge]) (any, error) {\n    return Receipt{'), ('PayInput{Total', 'Charge{Amount')),
], ids=BUILD)
def test_the_guide(test, project, language, wrong_result, wrong_input):
    for kind in ('yaml', language):
        name, code = re.search(rf'^```{kind}\n\S+ (\S+)\n(.*?)^```$', GUIDE, re.S | re.M).groups()
        project.write(name, code)
    anchor, calls = OTHER_CALLS[language]
    project.replace(name, anchor, f'{calls}\n{anchor}')
    command, written = re.search(rf'^pawl (.* --lang {language}) +# writes (.*)', GUIDE,
                                 re.M).groups()
    assert project.run(test.pawl_path, *command.split()) == f'wrote {written}\n'
    project.run(*BUILD[language])
    test.cluster(1).form()
    gateway = Gateway(test).start()
    test.pawl_ok('def', 'deploy', str(project.folder / 'pay.yaml'))
    project.environment |= {'PAWL_URL': gateway.url, 'PAWL_TOKEN': gateway.token}
    assert project.run(*RUN[language]) == 'r-7\nr-40\n'

    project.replace(name, *wrong_result)
    project.replace(name, *wrong_input)
    errors = project.run(*BUILD[language], fails=True)
    assert len(set(re.findall(rf'{name}[:(](\d+)', errors))) == 3, errors


INTEGER = {'type': 'integer'}
TOTALS = {'type': 'object', 'additionalProperties': INTEGER}
LINE = {'type': 'object', 'required': ['a,b'],
        'properties': {'a,b': INTEGER, 'tip': {'type': ['number', 'string']}}}
PAY = {
    'title': 'Pay', 'type': 'object', 'required': ['cents', 'note', 'price'],
    'properties': {
        'cents': INTEGER, 'note': {'type': 'string', 'nullable': True},
        'price': {'anyOf': [{'type': 'number'}, {'type': 'string'}]}, 'tip': INTEGER,
        'lines': {'type': 'array', 'items': LINE, 'nullable': True},
        'days': {'type': 'array', 'items': TOTALS}},
    'oneOf': [strings(['iban']), {'properties': {'card': strings(['pan'])}}],
}
PAID = {'cents': 5, 'note': None, 'price': '1.10'}
# Each value, with a word of its error, or with None if it is valid.
PAYMENTS = [
    (PAID | {'iban': 'a', 'card': {'pan': 'b'}, 'lines': [{'a,b': 1}], 'days': [{'a': 2}]}, None),
    (PAID | {'Cents': 5000, 'Tip': 5000}, None), (PAID | {'tip': None}, None),
    (PAID | {'lines': [{'a,b': 1, 'tip': None}], 'tip': 0}, None), (PAID | {'lines': None}, None),
    (None, 'must'), ({'Cents': 5, 'note': None, 'price': 1}, 'cents'),
    ({'cents': 5, 'price': 1}, 'note'), (PAID | {'price': None}, 'price'),
    *[(PAID | {'cents': cents}, 'cents') for cents in (None, '', 19.99 * 100)],
    *[(PAID | {'lines': [line]}, 'lines') for line in (None, {}, {'a,b': None})],
    *[(PAID | {'days': [{'a': count}]}, 'days') for count in (None, 0.5)],
    (PAID | {'card': {'pan': None}}, 'pan'),
]
SUMS = [({'eur': 1}, None), ({'eur': None}, 'eur'), ({'eur': 0.5}, '0.5'), (None, 'must')]


def without_nulls(value, names):
    return json.loads(json.dumps(value), object_pairs_hook=lambda pairs: {
        name: member for name, member in pairs if member is not None or name not in names})


def deploy_echoes(test, project):
    """Only the files declare the outputs, so that the cluster returns values that do not fit."""
    for name, schema in (('record', PAY), ('map', TOTALS), ('payment', PAY), ('totals', TOTALS)):
        document = {'dsl': '1.0.3', 'namespace': 'default', 'name': name, 'version': '1.0.0',
                    'metadata': {'pawl': {'defaults': 'standard'}}}
        task, output = {'set': '${ . }'}, {'schema': {'document': schema}}
        if name in ('record', 'map'):
            document['metadata']['pawl']['steps'] = {name: {'input': schema, 'output': schema}}
            task, output = {'call': name}, {'schema': {'document': True}}
        source = {'document': document, 'do': [{'only': task}]}
        test.pawl_ok('def', 'deploy', test.write('deployed.json', json.dumps(source)))
        project.write(f'{name}.yaml', json.dumps(source | {'output': output}))
        yield f'{name}.yaml'


@pytest.mark.parametrize('language', PROGRAMS)
@pytest.mark.slow
def test_handlers_and_callers_get_no_invented_value(test, project, language):
    test.cluster(1).form()
    gateway = Gateway(test).start()
    project.environment |= {'PAWL_URL': gateway.url, 'PAWL_TOKEN': gateway.token}
    name, program, options = PROGRAMS[language]
    first, *others = deploy_echoes(test, project)
    project.generate(first, language, *options, *others)
    project.write(name, program)
    project.run(*BUILD.get(language, JAVAC))
    cases = [(name, *case) for name in ('record', 'payment') for case in PAYMENTS]
    cases += [(name, *case) for name in ('map', 'totals') for case in SUMS]
    if language != 'ts':  # whose program reads it as a double
        cases.append(('totals', {'eur': 25000000000000000001}, '64 bits'))
    java = ['java', '-XX:TieredStopAtLevel=1', '-cp', 'out:BOOT-INF/lib/*',
            'example.pawl.spring.Main']
    lines = project.run(*RUN.get(language, java), stdin=''.join(
        f'{name} {json.dumps(value)}\n' for name, value, _ in cases)).splitlines()
    rounds = 3 if language == 'java' else 1
    for (name, value, error), line in zip(cases * rounds, lines, strict=True):
        output = json.loads(line)
        if error:
            assert isinstance(output, str) and error in output, (name, value)
        else:
            assert isinstance(output, dict), output
            expected = without_nulls(value, ['tip', 'lines'] if language == 'java' else ['tip'])
            for member in (*PAY['properties'], 'iban', 'card', 'eur'):
                assert output.get(member, 'absent') == expected.get(member, 'absent'), (name, value)


def test_the_types_of_the_shop_are_current(test):
    commands = re.findall(r'^pawl (def types .*)',
                          (SHOP / 'README.md').read_text().replace('\\\n', ''), re.M)
    assert len(commands) == 4
    for command in commands:
        subprocess.run([test.pawl_path, *command.split(), '--check'], cwd=SHOP, check=True)


@pytest.mark.parametrize('language', SERVICES)
@pytest.mark.slow
def test_a_renamed_field_breaks_the_shop(project, language):
    sources, options, build = SERVICES[language]
    for path in ('order.yaml', *sources):
        shutil.copy(SHOP / path, project.folder)
    project.generate('order.yaml', language, *options)
    project.run(*build)
    project.replace('order.yaml', 'orderId', 'orderNumber')
    project.generate('order.yaml', language, *options)
    errors = project.run(*build, fails=True)
    for path in sources:
        assert re.search(rf'{os.path.basename(path)}.*orderId', errors, re.I | re.S), errors
