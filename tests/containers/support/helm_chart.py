"""Renders the chart with Helm."""
import os

import yaml

from cluster import ROOT
from images import run, tool

CHART = os.path.join(ROOT, 'packaging', 'helm', 'pawl')
ALL_VALUES = os.path.join(ROOT, 'tests', 'containers', 'all-values.yaml')
KUBERNETES = '--kube-version=1.34.0'  # a Helm from go install assumes 1.20


def render(*options: object, release: str = 'pawl', chart: object = CHART) -> dict:
    text = run(tool('helm'), 'template', KUBERNETES, release, chart, *options)
    objects = [found for found in yaml.safe_load_all(text) if found]
    named = {(found['kind'], found['metadata']['name']): found for found in objects}
    assert len(named) == len(objects)
    return named


def pods(objects: dict) -> dict:
    """Returns the pod templates, by the name of their owner."""
    return {name: found['spec'].get('jobTemplate', found)['spec']['template']
            for (kind, name), found in objects.items()
            if kind in ('CronJob', 'Job', 'Deployment', 'StatefulSet')}
