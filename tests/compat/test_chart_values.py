"""An installation of a released chart can be upgraded to today's chart with the same values."""

import json
import shutil

import pytest
import yaml
from answers import fields, lost_values
from cluster import Failed
from images import run, tool
from interfaces.schemas import Comparison
from releases import LAST, ROOT

CHART = 'packaging/helm/pawl'
# Kubernetes rejects an upgrade that changes one of these.
IMMUTABLE = ('selector', 'serviceName', 'podManagementPolicy', 'volumeClaimTemplates', 'clusterIP')


def _objects(chart, values):
    """Returns the immutable part and the ports of each rendered object."""
    text = run(tool('helm'), 'template', 'pawl', chart, '--kube-version=1.27.0', '-f', values)
    return {
        f'{found["kind"]}/{found["metadata"]["name"]}': {
            **{key: found.get('spec', {}).get(key) for key in IMMUTABLE},
            'ports': {port['port']: True for port in found.get('spec', {}).get('ports', ())},
        }
        for found in yaml.safe_load_all(text)
        if found
    }


def _breaks(tree, chart):
    charts = (tree / CHART, chart)
    old, new = (fields(yaml.safe_load((each / 'values.yaml').read_text())) for each in charts)
    found = [f'default {field} is removed' for field in sorted(old - new)]
    schemas = [json.loads((each / 'values.schema.json').read_text()) for each in charts]
    comparison = Comparison(*schemas)
    comparison.add('values', *schemas, is_input=True)
    # Helm validates the values after it has merged them with the defaults.
    defaulted = {f'values{path}' for path in new}
    for text in sorted(comparison.breaks):
        if text.removesuffix(' is now required').replace(': member ', '.') not in defaulted:
            found.append(text)
    for values in (tree / CHART / 'values.yaml', tree / 'tests/containers/all-values.yaml'):
        released = _objects(tree / CHART, values)
        try:
            found += lost_values(released, _objects(chart, values))
        except Failed as failure:
            found.append(f'{values.name} is rejected: {failure}')
    return found


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_values_remain(release):
    assert _breaks(release.build(), ROOT / CHART) == []


@pytest.mark.parametrize(
    ('path', 'before', 'after', 'expected'),
    [
        ('values.yaml', 'logFormat: json', '', 'default .logFormat is removed'),
        ('values.schema.json', '"NodePort", ', '', 'service.type: value NodePort is removed'),
        ('values.schema.json', '"allow"', '"permit"', 'all-values.yaml is rejected'),
        ('templates/node.yaml', 'Parallel', 'OrderedReady', 'podManagementPolicy: was'),
    ],
)
@pytest.mark.parametrize('release', [LAST], ids=str)
def test_check_detects_a_changed_chart(path, before, after, expected, tmp_path, release):
    tree = release.build()
    chart = shutil.copytree(tree / CHART, tmp_path / 'chart')
    (chart / path).write_text((chart / path).read_text().replace(before, after))
    assert expected in '\n'.join(_breaks(tree, chart))
