"""The TypeScript, Go and Java SDKs install outside the checkout, and their guides work."""
import contextlib
import http.client
import json
import os
import pathlib
import re
import shutil
import subprocess

import pytest

from cluster import ROOT, listens, wait_until

TOOLS = f'{ROOT}/sdk/typescript/node_modules'
FRAMEWORKS = f'{ROOT}/tests/sdk/frameworks/node_modules'
OPTIONS = ('--strict', '--skipLibCheck', '--target', 'es2025', '--types', 'node')
TSC = (f'{TOOLS}/.bin/tsc', *OPTIONS)
# Runs a bundle with the globals of the web platform, and none of Node.js.
SANDBOX = '''
const web = { fetch, URL, AbortController, TextEncoder, TextDecoder, performance, console,
  setTimeout, clearTimeout, crypto };
require('node:vm').runInNewContext(require('node:fs').readFileSync('edge.js', 'utf8'), web);
web.edge.greet(process.env.PAWL_URL, process.env.PAWL_TOKEN, 'Ada').then(console.log);
'''
# An empty local repository, whose only source is what scripts/build-java --check has downloaded.
MAVEN_SETTINGS = '''<settings><localRepository>{}</localRepository><mirrors><mirror>
<id>cache</id><mirrorOf>*</mirrorOf><url>file://{}/.m2/repository</url>
</mirror></mirrors></settings>'''
PLAIN_TEST = '''package demo;
class PlainTest {
  @org.junit.jupiter.api.Test
  void greets() { org.junit.jupiter.api.Assertions.assertEquals("hello Lin", Plain.greet("Lin")); }
}'''
pytestmark = pytest.mark.slow


def run(test, folder, *words):
    done = subprocess.run(words, cwd=folder, env=test.environment, capture_output=True, text=True,
                          check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def read_guide(name: str) -> str:
    return pathlib.Path(ROOT, 'examples', 'sdk', name).read_text()


def write_examples(test, guide, name):
    """Write the code blocks that start with a file name into a new project. Return its path."""
    text = read_guide(guide)
    project = pathlib.Path(test.path(name))
    for path, code in re.findall(r'^```\w+\n// (\S+)\n(.*?)^```$', text, re.S | re.M):
        (project / path).parent.mkdir(parents=True, exist_ok=True)
        (project / path).write_text(code)
    return project


def make_repository(test, *paths):
    """Return a git repository with these parts of the checkout, without build products."""
    repository = test.path('pawl')
    listed = run(test, ROOT, 'git', 'ls-files', '-coz', '--exclude-standard', *paths).split('\0')
    for path in (path for path in listed if os.path.isfile(f'{ROOT}/{path}')):
        os.makedirs(os.path.dirname(f'{repository}/{path}'), exist_ok=True)
        shutil.copy(f'{ROOT}/{path}', f'{repository}/{path}')
    for words in (['init', '-b', 'main'], ['add', '.'], ['commit', '--no-gpg-sign', '-m', 'sdk']):
        run(test, repository, 'git', '-c', 'user.name=test', '-c', 'user.email=test@example.com',
            *words)
    return repository


@pytest.fixture
def dev(test):
    """Start `pawl dev` with the definition `hello`, and put it into the environment."""
    programs = map(os.path.dirname, (test.pawl_path, test.pawld))
    # The package managers need their caches and settings, which are in the real home directory.
    test.environment.update(HOME=os.environ['HOME'], TMPDIR=test.directory, npm_config_offline='1',
                            PATH=':'.join([*programs, os.environ['PATH']]))
    # The build restores node_modules without filling npm's cache, so no case may rely on that one.
    test.environment['npm_config_cache'] = test.path('npm')
    program = test.spawn('dev', test.words('dev', '--listen', '127.0.0.1:0', '-o', 'json'))
    line = wait_until('pawl dev', lambda: re.search(r'^\{.*\n', program.log(), re.M))
    ready = json.loads(line[0])
    test.pawl_ok('def', 'deploy', f'{ROOT}/examples/hello/hello.yaml')
    test.environment.update(PAWL_URL=ready['url'], PAWL_TOKEN=ready['token'])


def run_hello(test, worker, client):
    serving = test.spawn('worker', worker)
    assert 'hello Ada' in run(test, test.directory, *client)
    serving.terminate()
    assert (serving.wait(), serving.log()) == (0, '')


def use_service(test, words, address, logged):
    service = test.spawn('service', words)
    wait_until('the service to listen', lambda: listens(address))

    def call(method, path):
        with contextlib.closing(http.client.HTTPConnection(address)) as connection:
            connection.request(method, path)
            response = connection.getresponse()
            return response.status, json.load(response)

    wait_until('the worker to serve', lambda: call('GET', '/ready') == (200, 'serving'))
    assert call('GET', '/greetings/Lin')[0] == 404
    assert call('PUT', '/greetings/Lin')[0] == 202
    assert call('GET', '/greetings/Lin') == (200, {'said': 'hello Lin'})
    assert logged in service.log()
    assert 'service' in test.pawl_ok('worker', 'ls').out
    service.terminate()
    assert service.wait() == 0
    assert 'service' not in test.pawl_ok('worker', 'ls').out


def install_typescript(test, source):
    """Install the SDK into a project with the guide's examples, and run the first one."""
    project = write_examples(test, 'typescript.md', 'project')
    (project / 'package.json').write_text('{"type": "module"}')
    run(test, project, 'npm', 'install', '--no-audit', source)
    for tool in ('zod', 'vitest', '@types'):
        (project / 'node_modules' / tool).symlink_to(f'{TOOLS}/{tool}')

    run(test, project, *TSC, '--module', 'nodenext', 'worker.ts', 'client.ts', 'operate.ts',
        'payments.ts')
    run_hello(test, ['node', project / 'worker.js'], ['node', project / 'client.js'])
    return project


@pytest.mark.integration
def test_typescript_from_git(test, dev):
    """npm builds the SDK, and downloads the tools for that."""
    del test.environment['npm_config_offline']
    repository = make_repository(test, 'package.json', 'sdk/typescript',
                                 'docs/reference/openapi.json')
    install_typescript(test, f'git+file://{repository}')


def test_typescript(test, dev):
    tarball = run(test, test.directory, 'npm', 'pack', '--silent', f'{ROOT}/sdk/typescript').strip()
    project = install_typescript(test, test.path(tarball))

    problem, terminated, event = run(test, project, 'node', 'operate.js').splitlines()
    assert problem == 'the run was terminated'
    assert test.pawl_ok('-o', 'json', 'wf', 'show', terminated).json['status'] == 'terminated'
    assert event.startswith('first ')
    run(test, project, f'{TOOLS}/.bin/vitest', 'run', '--reporter=json', '--outputFile=report.json')
    assert json.loads((project / 'report.json').read_text())['numPassedTests'] == 2


def test_typescript_in_other_environments(test, dev):
    assert os.path.isdir(FRAMEWORKS), 'run scripts/build-sdks --check'
    project = write_examples(test, 'typescript.md', 'commonjs')
    (project / 'package.json').write_text('{}')
    tarball = run(test, project, 'npm', 'pack', '--silent', f'{ROOT}/sdk/typescript').strip()
    run(test, project, 'npm', 'install', '--no-audit', tarball)
    assert sorted(os.listdir(project / 'node_modules')) == ['.package-lock.json', 'pawl-sdk']
    assert '"numPassedTests":1,' in run(test, project, f'{FRAMEWORKS}/.bin/jest', '--json',
                                        '--runInBand', '__tests__')

    def bundle(source, name, *options):
        run(test, project, f'{TOOLS}/.bin/esbuild', '--bundle', '--minify', source,
            f'--outfile={test.path(name)}', *options)
        return ['node', test.path(name)]

    # The bundles are outside the project, where they cannot find the package.
    (project / 'main.ts').write_text((project / 'worker.ts').read_text().replace('await ', ''))
    bundle('edge.ts', 'edge.js', '--platform=neutral', '--format=iife', '--global-name=edge')
    edge = ['node', test.write('sandbox.cjs', SANDBOX)]
    client = bundle('client.ts', 'client.mjs', '--platform=node', '--format=esm')
    run_hello(test, bundle('worker.ts', 'worker.mjs', '--platform=node', '--format=esm'), client)
    run_hello(test, bundle('main.ts', 'worker.cjs', '--platform=node', '--format=cjs'), edge)

    for path in (f'{FRAMEWORKS}/express', f'{FRAMEWORKS}/@types', f'{TOOLS}/@opentelemetry'):
        (project / 'node_modules' / os.path.basename(path)).symlink_to(path)
    # Until version 6, the compiler can ignore the `exports` of a package.
    (project / 'all.ts').write_text(''.join(f"export * as {name} from 'pawl-sdk/{name}';"
                                            for name in ('fetch', 'otel', 'testing')))
    run(test, project, f'{TOOLS}/.bin/tsc6', *OPTIONS, '--module', 'commonjs', '--moduleResolution',
        'node10', '--ignoreDeprecations', '6.0', 'main.ts', 'all.ts')
    run(test, project, 'node', 'all.js')
    (project / 'service.ts').rename(project / 'service.mts')
    run(test, project, *TSC, '--module', 'nodenext', 'service.mts')
    address = test.unused_address()
    test.environment['PORT'] = address.rpartition(':')[2]
    use_service(test, ['node', project / 'service.mjs'], address, '"workflowId":"Lin"')


def test_go(test, dev):
    repository = make_repository(test, 'sdk/go')
    version = run(test, ROOT, 'scripts/version').strip()
    run(test, ROOT, 'scripts/release', '--allow-dirty', '--output', test.path('release'), 'go')
    modules = {'': 'pawl-go', '/pawlotel': 'pawl-go-otel'}
    for folder, artifact in modules.items():
        versions = pathlib.Path(test.path(f'proxy/pawl.example/pawl{folder}/@v'))
        versions.mkdir(parents=True)
        (versions / 'list').write_text(f'v{version}\n')
        (versions / f'v{version}.info').write_text(json.dumps({'Version': f'v{version}'}))
        shutil.copy(f'{repository}/sdk/go{folder}/go.mod', versions / f'v{version}.mod')
        shutil.copy(test.path(f'release/{artifact}-{version}.zip'), versions / f'v{version}.zip')
    # scripts/build-sdks --check has downloaded OpenTelemetry.
    downloads = run(test, ROOT, 'go', 'env', 'GOMODCACHE').strip() + '/cache/download'
    test.environment.update(
        GOFLAGS='-modcacherw -buildvcs=false -trimpath',  # temporary paths would defeat the cache
        GOMODCACHE=test.path('modules'), GOSUMDB='off',
        GOPROXY=f'file://{test.path("proxy")},file://{downloads}', GOPRIVATE='git.example',
        GIT_CONFIG_COUNT='1', GIT_CONFIG_KEY_0=f'url.file://{test.directory}/.insteadOf',
        GIT_CONFIG_VALUE_0='https://git.example/', GIT_ALLOW_PROTOCOL='file:https')

    for name, source in (('from-git', 'git.example/pawl.git/sdk/go{}@main'), ('packed', None),
                         ('from-path', repository + '/sdk/go{}')):
        project = write_examples(test, 'go.md', name)
        run(test, project, 'go', 'mod', 'init', 'example')
        if source:
            run(test, project, 'go', 'mod', 'edit',
                *(f'-replace=pawl.example/pawl{each}={source.format(each)}' for each in modules))
        run(test, project, 'go', 'mod', 'tidy')
        run(test, project, 'go', 'build', '-o', 'bin/', './...')
        run_hello(test, [project / 'bin/worker'], [project / 'bin/starter'])
    assert run(test, project, 'go', 'test', '-v', './worker').count('--- PASS') == 2
    address = test.unused_address()
    use_service(test, [project / 'bin/service', '-listen', address], address, 'workflowId Lin')


def test_java(test, dev):
    settings = test.write('settings.xml',
                          MAVEN_SETTINGS.format(test.path('m2'), os.environ['HOME']))
    maven = ('mvn', '--batch-mode', '--no-transfer-progress', '--settings', settings)
    quick_start = '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
    test.environment['MAVEN_OPTS'] = quick_start
    guide = read_guide('java.md')
    run(test, test.directory, 'git', 'clone', f'file://{make_repository(test, "sdk/java")}', 'own')
    run(test, test.path('own'), *maven, *re.search(r'^mvn (.*)', guide, re.M)[1].split())
    shutil.rmtree(test.path('own'))

    project = pathlib.Path(test.path('project'))
    files = dict(re.findall(r'^```\w+\n(?://|#|<!--) (\S+)[^\n]*\n(.*?)^```$', guide, re.S | re.M))
    files['src/test/java/demo/PlainTest.java'] = PLAIN_TEST
    files['src/main/resources/workflows/hello.yaml'] = pathlib.Path(
        ROOT, 'examples/hello/hello.yaml').read_text()
    for path, text in files.items():
        (project / path).parent.mkdir(parents=True, exist_ok=True)
        (project / path).write_text(text)
    output = run(test, project, *maven, f'-DargLine={quick_start}', 'test')
    assert 'Tests run: 3, Failures: 0, Errors: 0, Skipped: 0' in output


@pytest.mark.integration
def test_the_java_release_is_a_maven_repository(tmp_path):
    version = subprocess.check_output([f'{ROOT}/scripts/version'], text=True).strip()
    output, top = tmp_path / 'a release', f'pawl-java-{version}'
    subprocess.run([f'{ROOT}/scripts/release', '--allow-dirty', '--output', output, 'java'],
                   check=True)
    listed = subprocess.check_output(['tar', '-tf', output / f'{top}.tar.gz'], text=True).split()
    assert {path for path in listed if path.endswith(('.jar', '.pom'))} == {
        f'{top}/example/pawl/{name}/{version}/{name}-{version}.{kind}'
        for name in ('pawl', 'pawl-test', 'pawl-spring-boot-starter', 'pawl-parent')
        for kind in ('jar', 'pom') if (name, kind) != ('pawl-parent', 'jar')}
