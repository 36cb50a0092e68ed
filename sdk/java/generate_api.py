"""Write Api.java: the answers of the HTTP API, as records."""

import json
import re
from pathlib import Path
from typing import Any

PACKAGE = Path(__file__).resolve().parent / 'core/src/main/java/example/pawl'
OPENAPI = Path(__file__).resolve().parents[2] / 'docs/reference/openapi.json'
SCALARS = {'integer': 'Long', 'number': 'Double', 'boolean': 'Boolean', 'string': 'String'}
PRIMITIVES = {'Long': 'long', 'Double': 'double', 'Boolean': 'boolean'}
HEADER = '''package example.pawl;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The answers of the HTTP API. A JSON value is an Object: a Map, a List, a String, a Number, a
 * Boolean or null. scripts/generate writes this file; do not edit it.
 */
public final class Api {
  private Api() {}
'''


class Records:
    """Declarations for some of the document's schemas, and for those that they refer to."""

    def __init__(self, schemas: dict[str, Any]) -> None:
        self.schemas = schemas
        self.declarations: dict[str, str] = {}

    def declare(self, name: str) -> str:
        schema = self.schemas[name]
        if 'properties' not in schema:
            return self.type_of(schema)
        if name not in self.declarations:
            self.declarations[name] = ''  # a schema can refer to itself
            components = (self.component(member, schema) for member in schema['properties'])
            self.declarations[name] = (f'\n  /** The schema {name}. */\n  public record {name}(\n'
                                       + ',\n'.join(components) + ') {}\n')
        return name

    def component(self, name: str, parent: dict[str, Any]) -> str:
        schema = parent['properties'][name]
        text = self.type_of(schema)
        is_present = name in parent.get('required', []) and not schema.get('nullable')
        if text == 'Boolean' or (is_present and text != 'Object'):  # an absent flag is false
            return f'      {PRIMITIVES.get(text, text)} {name}'
        return f'      @Nullable {text} {name}'

    def type_of(self, schema: dict[str, Any]) -> str:
        if '$ref' in schema:
            return self.declare(schema['$ref'].rpartition('/')[2])
        if len(schema.get('allOf', [])) == 1:
            return self.type_of(schema['allOf'][0])
        if schema.get('type') == 'array':
            return f'List<{self.type_of(schema["items"])}>'
        if schema.get('type') == 'object':
            return 'Map<String, Object>'
        if schema.get('format') == 'date-time':
            return 'Instant'
        return SCALARS.get(schema.get('type', ''), 'Object')


def generate() -> str:
    records = Records(json.loads(OPENAPI.read_text())['components']['schemas'])
    for path in PACKAGE.glob('*.java'):
        for name in re.findall(r'\bApi\.(?:@Nullable )?([A-Z]\w+)', path.read_text()):
            records.declare(name)
    return HEADER + ''.join(text for _, text in sorted(records.declarations.items())) + '}\n'


if __name__ == '__main__':
    path, text = PACKAGE / 'Api.java', generate()
    if not path.exists() or path.read_text() != text:  # Maven would compile everything again
        path.write_text(text)
