"""Settings for pawl sso, pawl hooks and pawl sql, which every kind of installation must run."""
import json
import pathlib

import yaml

FILES = pathlib.Path(__file__).parents[1] / 'services'
SECRETS = {'WEBHOOK_SECRET': 'a-secret-of-the-test',
           'DATABASE_URL': 'postgresql://pawl@127.0.0.1:1/stock'}
PERMISSIONS = {'sso': 'issue:sso:*,work', 'hooks': 'start,signal', 'sql': 'serve:sql.*'}


def chart_values(path: str | pathlib.Path) -> str:
    """Writes the values that enable all three, with keys of the Secret `services`."""
    def values(name: str, key: str, file: str) -> dict[str, object]:
        return {key: yaml.safe_load((FILES / file).read_text()), 'replicas': 1,
                'credential': {'secret': 'services', 'key': f'{name}.pawl'},
                'env': [{'name': name, 'value': value} for name, value in SECRETS.items()]}

    pathlib.Path(path).write_text(json.dumps({
        'sso': {'enabled': True, 'keySecret': 'services', **values('sso', 'rules', 'sso.yaml')},
        'hooks': {'enabled': True, 'ingress': {'enabled': True, 'host': 'hooks.example.com'},
                  **values('hooks', 'config', 'hooks.yaml')},
        'sql': [{'namespace': 'shop', **values('sql', 'resourceFile', 'resources.yaml')}]}))
    return str(path)
