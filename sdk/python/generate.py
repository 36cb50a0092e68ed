"""Write the generated modules: the API's types, and the synchronous client."""

import json
import keyword
import re
import textwrap
from pathlib import Path
from typing import Any

PACKAGE = Path(__file__).resolve().parent / "src/pawl"
OPENAPI = PACKAGE.parents[3] / "docs/reference/openapi.json"
SCALARS = {"string": "str", "integer": "int", "number": "float", "boolean": "bool"}
SYNCHRONOUS = {
    r'\A""".*"""': '"""The synchronous client. scripts/generate writes it; do not edit."""',
    r"import asyncio\n": "",
    r"asyncio\.sleep": "time.sleep",
    r"\b(async|await) ": "",
    r"\bAsync(?=[A-Z])": "",
    r"around_async": "around",
    r"__a(enter|exit|iter|next)__": r"__\1__",
    r"for (\w+) in (.*):\n +yield \1\n": r"yield from \2\n",
}


class Types:
    """Declarations for some of the document's schemas, each after those that it refers to."""

    def __init__(self, schemas: dict[str, Any]) -> None:
        self.schemas = schemas
        self.declarations: dict[str, str] = {}

    def declare(self, name: str) -> str:
        if name not in self.declarations:
            schema = self.schemas[name]
            if any(map(keyword.iskeyword, schema.get("properties", ()))):
                members = "".join(self.member(member, schema) for member in schema["properties"])
                pairs = re.sub(r"(?m)^    (\w+): (.*)$", r'    "\1": \2,', members)
                text = f'{name} = TypedDict("{name}", {{\n{pairs}}})\n'
            elif "properties" in schema:
                text = f"class {name}(TypedDict):\n" + "".join(
                    self.member(member, schema) for member in schema["properties"]
                )
            else:
                text = f"{name} = {self.annotation(schema, '')}\n"
            self.declarations[name] = text
        return name

    def member(self, name: str, parent: dict[str, Any]) -> str:
        text = self.annotation(parent["properties"][name], "    ")
        if name not in parent.get("required", []):
            text = f"NotRequired[{text}]"
        return f"    {name}: {text}\n"

    def annotation(self, schema: dict[str, Any], indent: str) -> str:
        if "$ref" in schema:
            text = self.declare(schema["$ref"].rpartition("/")[2])
        elif len(schema.get("allOf", [])) == 1:
            text = self.annotation(schema["allOf"][0], indent)
        elif "enum" in schema:
            values = ", ".join(json.dumps(value) for value in schema["enum"] if value is not None)
            if len(values) > 60:
                lines = textwrap.wrap(values + ",", 90, break_on_hyphens=False)
                values = "".join(f"\n{indent}    {line}" for line in lines) + f"\n{indent}"
            text = f"Literal[{values}]"
        elif schema.get("type") == "array":
            text = f"list[{self.annotation(schema['items'], indent)}]"
        elif schema.get("type") == "object":
            text = "dict[str, Any]"
        elif schema.get("type") in SCALARS:
            text = SCALARS[schema["type"]]
        else:
            return "Any"
        return f"{text} | None" if schema.get("nullable") else text


def generate() -> dict[Path, str]:
    client = (PACKAGE / "_async_client.py").read_text()
    types = Types(json.loads(OPENAPI.read_text())["components"]["schemas"])
    for name in sorted(set(re.findall(r"\bapi\.(\w+)", client))):
        types.declare(name)
    header = (
        '"""The answers of the HTTP API. scripts/generate writes this file; do not edit."""\n\n'
        "from typing import Any, Literal, NotRequired, TypedDict\n"
    )
    for pattern, replacement in SYNCHRONOUS.items():
        client = re.sub(pattern, replacement, client)
    return {
        PACKAGE / "types.py": "\n\n".join([header, *types.declarations.values()]),
        PACKAGE / "_client.py": client,
    }


if __name__ == "__main__":
    for path, content in generate().items():
        path.write_text(content)
