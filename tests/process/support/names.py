"""Generates the table and the page of legacy names from the gateway's OpenAPI fragments."""
import pathlib
import re
from collections.abc import Iterator
from typing import Any, NamedTuple

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[3]
Schema = dict[str, Any]

TABLE_HEAD = """\
/* Generated from programs/gateway/api by scripts/generate. Do not edit. */
/* clang-format off */
"""
PAGE_HEAD = """\
# Legacy names

The names of the [HTTP API](../reference/http-api.md) are the standard names. The SDKs, the console,
this manual and the tables of `pawl` use them. Some fields and values also have a legacy name. For
example, `pawl -o json` prints the field `finishedAt` as `endedAt`, unless the cluster has
[`defaults: safe`](../reference/pawl-yaml.md#safe-defaults), or you ask for the standard names:

| Interface | Default | Standard names |
|---|---|---|
| `pawl -o json`, `pawl archive` | Legacy names | `--names standard`, or `PAWL_NAMES=standard` |
| History events from `pawl kafka` | Legacy names | The same, or `PAWL_KAFKA_NAMES=standard` |
| The answers and error constants of libpawl | Legacy names | |
| Input, such as `pawl events --type` or a Kafka mapping | Both are accepted | |

Under `defaults: safe`, the standard names are the default of `pawl -o json` and `pawl archive`
through a node's socket, and with a credential that was created under that setting. Such a
credential keeps them if the setting is removed. Older credentials, and those of
`pawl cluster prepare`, keep the legacy names. So does the error of a command that reaches no node.
`--names legacy` and `PAWL_NAMES=legacy` override the cluster's choice.

With `--names standard`, fields also have the API's types and units: node IDs and log indexes are
strings, a fence is one string, an optional field is omitted instead of null, and an error code has
no `PAWL_` prefix. Fields that the API does not have keep their names. Your own data, such as
inputs, outputs, attributes and events, is never changed.

A filter by status, such as `--status`, also accepts `failed` for `faulted`.

This page is generated from `programs/gateway/api`.
"""


class Name(NamedTuple):
    legacy: str
    standard: str
    schema: str | None = None  # of a field's value; None for the value of an enumeration
    flags: tuple[str, ...] = ()


def read_schemas() -> dict[str, Schema]:
    schemas: dict[str, Schema] = {}
    for path in sorted((ROOT / 'programs/gateway/api').glob('*.yaml')):
        schemas.update(yaml.safe_load(path.read_text()).get('components', {}).get('schemas', {}))
    return schemas


def resolve(schemas: dict[str, Schema], name: str, schema: Schema) -> tuple[str, Schema]:
    """Follows $ref, and merges allOf. An inline schema is called `name`."""
    if '$ref' in schema:
        name = schema['$ref'].rpartition('/')[2]
        return resolve(schemas, name, schemas[name])
    parts = [resolve(schemas, name, part)[1] for part in schema.get('allOf', [])] + [schema]
    merged = {key: value for part in parts for key, value in part.items()}
    merged['properties'] = {key: value for part in parts
                            for key, value in part.get('properties', {}).items()}
    return name, merged


def flags_of(schema: Schema) -> tuple[str, ...]:
    conversion = schema.get('x-convert')
    flags = {'OMIT_NULL': 'type' in schema and not schema.get('nullable'),
             'STRING': schema.get('type') == 'string' and conversion is None,
             'SECONDS': conversion == 'seconds', 'FENCE': conversion == 'fence'}
    return tuple(flag for flag, is_set in flags.items() if is_set)


def collect(schemas: dict[str, Schema], name: str, schema: Schema,
            table: dict[str, list[Name]]) -> str:
    """Adds the schema to the table and returns its name, or NONE if it has no legacy name."""
    name, schema = resolve(schemas, name, schema)
    if 'items' in schema:
        return collect(schemas, name, schema['items'], table)
    if name not in table:
        table[name] = []  # a schema may contain itself
        legacy = {new: old for old, new in schema.get('x-values', {}).items()}
        names = [Name(legacy.get(value, value), value) for value in schema.get('enum', legacy)]
        for key, field in schema['properties'].items():
            inner = collect(schemas, f'{name}_{key}', field, table)
            names.append(Name(field.get('x-from', field.get('x-legacy', key)), key, inner,
                              flags_of(resolve(schemas, '', field)[1])))
        if any(row.legacy != row.standard or row.schema not in (None, 'NONE') for row in names):
            table[name] = names
    return name if table[name] else 'NONE'


def read_table() -> dict[str, list[Name]]:
    schemas = read_schemas()
    table: dict[str, list[Name]] = {}
    for name, schema in schemas.items():
        collect(schemas, name, schema, table)
    return {name: rows for name, rows in sorted(table.items()) if rows}


def render_table(table: dict[str, list[Name]]) -> str:
    def row(name: Name) -> str:
        if name.schema is None:
            return f'NAMES_VALUE("{name.legacy}", "{name.standard}")'
        flags = ' | '.join(name.flags) or '0'
        return f'NAMES_FIELD("{name.legacy}", "{name.standard}", {name.schema}, {flags})'
    return TABLE_HEAD + ''.join(
        f'NAMES_SCHEMA({schema},\n    ' + ',\n    '.join(map(row, names)) + ')\n'
        for schema, names in table.items())


def renamed(table: dict[str, list[Name]]) -> Iterator[tuple[str, Name]]:
    return ((schema, name) for schema, names in table.items() for name in names
            if name.legacy != name.standard)


def legacy_pattern(table: dict[str, list[Name]]) -> re.Pattern[str]:
    """Matches the legacy names that are neither English words nor standard names elsewhere."""
    standard = {name.standard for names in table.values() for name in names}
    legacy = {name.legacy for _, name in renamed(table)} - standard
    compounds = sorted(name for name in legacy if re.search('[A-Z-]', name))
    return re.compile(rf'(?<![A-Za-z-])(?:{"|".join(compounds)})(?![A-Za-z-])')


def render_page(table: dict[str, list[Name]]) -> str:
    published = read_schemas()
    inline = {name.schema: (schema, name.standard) for schema, names in table.items()
              for name in names if name.schema not in published}

    def place(schema: str) -> str:
        if schema in published:
            return f'[{schema}](../reference/http-api.md#{schema.lower()})'
        return f'`{inline[schema][1]}` of {place(inline[schema][0])}'

    places: dict[tuple[bool, str, str], list[str]] = {}
    for schema, name in renamed(table):
        legacy = '`term`, `index`, `ordinal`' if name.legacy == '.' else f'`{name.legacy}`'
        legacy += ' (in seconds)' if 'SECONDS' in name.flags else ''
        places.setdefault((name.schema is None, legacy, name.standard), []).append(place(schema))
    text = PAGE_HEAD
    for heading, wanted in (('Values', True), ('Fields', False)):
        text += f'\n## {heading}\n\n| Legacy name | Standard name | In |\n|---|---|---|\n'
        text += ''.join(f'| {legacy} | `{standard}` | {", ".join(found)} |\n'
                        for (is_value, legacy, standard), found in sorted(places.items())
                        if is_value == wanted)
    return text


def generated_files() -> dict[pathlib.Path, str]:
    table = read_table()
    return {ROOT / 'programs/common/vocabulary/names.def': render_table(table),
            ROOT / 'docs/older/legacy-names.md': render_page(table)}


if __name__ == '__main__':
    for target, content in generated_files().items():
        if not target.exists() or target.read_text() != content:
            target.write_text(content)
