"""Generates the table of the wire's names from the gateway's OpenAPI fragments."""
import pathlib
import re
from collections.abc import Iterator
from typing import Any, NamedTuple

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[3]
TABLE = ROOT / 'client/names/names.def'
Schema = dict[str, Any]

TABLE_HEAD = """\
/* Generated from programs/gateway/api by scripts/generate. Do not edit. */
/* clang-format off */
"""


class Name(NamedTuple):
    wire: str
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
    """Adds the schema to the table and returns its name, or NONE if it has no other name."""
    name, schema = resolve(schemas, name, schema)
    if 'items' in schema:
        return collect(schemas, name, schema['items'], table)
    if name not in table:
        table[name] = []  # a schema may contain itself
        wire = {new: old for old, new in schema.get('x-values', {}).items()}
        names = [Name(wire.get(value, value), value) for value in schema.get('enum', wire)]
        for key, field in schema['properties'].items():
            inner = collect(schemas, f'{name}_{key}', field, table)
            names.append(Name(field.get('x-from', field.get('x-cli', key)), key, inner,
                              flags_of(resolve(schemas, '', field)[1])))
        if any(row.wire != row.standard or row.schema not in (None, 'NONE') for row in names):
            table[name] = names
    return name if table[name] else 'NONE'


def read_table() -> dict[str, list[Name]]:
    schemas = read_schemas()
    table: dict[str, list[Name]] = {}
    for name, schema in schemas.items():
        collect(schemas, name, schema, table)
    # Only libpawl returns the status of all nodes in one answer.
    table['NodeStatus'].append(Name('statuses', 'statuses', 'NodeStatus'))
    return {name: rows for name, rows in sorted(table.items()) if rows}


def render_table(table: dict[str, list[Name]]) -> str:
    def row(name: Name) -> str:
        if name.schema is None:
            return f'NAMES_VALUE("{name.wire}", "{name.standard}")'
        flags = ' | '.join(name.flags) or '0'
        return f'NAMES_FIELD("{name.wire}", "{name.standard}", {name.schema}, {flags})'
    return TABLE_HEAD + ''.join(
        f'NAMES_SCHEMA({schema},\n    ' + ',\n    '.join(map(row, names)) + ')\n'
        for schema, names in table.items())


def renamed(table: dict[str, list[Name]]) -> Iterator[tuple[str, Name]]:
    return ((schema, name) for schema, names in table.items() for name in names
            if name.wire != name.standard)


def wire_pattern(table: dict[str, list[Name]]) -> re.Pattern[str]:
    """Matches the wire's names that are neither English words nor standard names elsewhere."""
    standard = {name.standard for names in table.values() for name in names}
    wire = {name.wire for _, name in renamed(table)} - standard
    compounds = sorted(name for name in wire if re.search('[A-Z-]', name))
    return re.compile(rf'(?<![A-Za-z-])(?:{"|".join(compounds)})(?![A-Za-z-])')


if __name__ == '__main__':
    content = render_table(read_table())
    if TABLE.read_text() != content:
        TABLE.write_text(content)
