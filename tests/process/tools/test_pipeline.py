"""The commands of the CI/CD guide, with its pipeline script."""

import pathlib
import re
import shutil
import subprocess
import xml.etree.ElementTree as ET

from cluster import ROOT

GUIDE = pathlib.Path(ROOT, 'docs', 'guides', 'testing.md').read_text().split('\n## CI/CD\n')[1]
STAGES, CREDENTIALS = re.findall(r'^```sh\n(.*?)^```$', GUIDE, re.S | re.M)
CHECK, PLAN, DEPLOY = STAGES.splitlines()


def test_the_pipeline_checks_compares_and_deploys(test):
    test.cluster(1).form()
    top = pathlib.Path(test.path('my repository'))
    folder = top / 'workflows' / 'team: sales'
    folder.mkdir(parents=True)
    shutil.copy(f'{ROOT}/examples/ci/pipeline.sh', top)
    order, scenarios = folder / 'order.yaml', folder / 'order.test.yaml'
    programs = pathlib.Path(test.words()[0]).parent

    def run(script, code=0, credential=None):
        environment = {**test.environment, 'PATH': f'{programs}:/usr/bin:/bin'}
        if credential:
            environment['PAWL_CONNECTION'] = (top / f'{credential}.pawl').read_text()
        result = subprocess.run(['sh', '-ec', script], cwd=top, env=environment, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        assert result.returncode == code, result.stdout
        return result.stdout

    def edit(path, old, new):
        assert old in path.read_text()
        path.write_text(path.read_text().replace(old, new))

    def versions():
        listed = test.pawl_ok('def', 'ls', '-o', 'json', namespace='shop').json['definitions']
        return sorted(definition['version'] for definition in listed)

    run(CREDENTIALS)
    assert 'usage' in run('./pipeline.sh deploy workflow shop', 2)
    run(CHECK, 1)  # an empty folder
    shutil.copy(f'{ROOT}/examples/order/order.yaml', order)
    run(CHECK, 1)  # no scenarios
    shutil.copy(f'{ROOT}/examples/order/order.test.yaml', scenarios)
    run(CHECK)
    report = top / 'reports' / 'scenarios.xml'
    assert ET.parse(report).findall('.//testcase') and not ET.parse(report).findall('.//failure')

    unsafe = top / 'workflows' / 'unsafe.yml'
    unsafe.write_text('document: { dsl: 1.0.3, namespace: shop, name: unsafe, version: 1.0.0 }\n'
                      'do: [ a: { call: pawl.human, with: { title: t, groups: [g] } } ]')
    assert 'no-timeout' in run(DEPLOY, 1, 'ci-deploy')
    unsafe.unlink()

    assert 'a new definition' in run(PLAN, credential='ci-plan')
    run(DEPLOY, 6, 'ci-plan')
    assert 'a new definition' not in run(PLAN.replace('shop', 'bank'), 6, 'ci-plan')
    assert versions() == []
    assert 'deployed shop/order@1.0.0' in run(DEPLOY, credential='ci-deploy')
    assert 'unchanged shop/order@1.0.0' in run(DEPLOY, credential='ci-deploy')

    edit(order, '- ship:', '- send:')
    run(DEPLOY, 1, 'ci-deploy')
    assert ET.parse(report).findall('.//failure')
    scenarios.write_text(re.sub(r'\bship\b', 'send', scenarios.read_text()))
    assert 'raise the version' in run(DEPLOY, 4, 'ci-deploy')
    order.write_text(re.sub(r'(version: .?)1\.0\.0', r'\g<1>1.1.0', order.read_text()))
    assert re.search(r'removed +\S+/ship', run(PLAN, credential='ci-plan'))
    assert versions() == ['1.0.0']
    run(DEPLOY, credential='ci-deploy')
    assert versions() == ['1.0.0', '1.1.0']
