"""A pytest plugin that runs only the cases which use the Python SDK's public names.

Most files mix both kinds. A case is private if it, or anything of its module that it uses, has a
name from a private module, or a private attribute. The private imports get placeholders, so that
the file still loads after the SDK has moved those names.
"""

import ast
import builtins
import functools
import re
from pathlib import Path
from typing import Any
from unittest import mock

import pytest

# Sandbox._ask sends a documented request of `pawl def simulate`, to read what a run lists.
PRIVATE_ATTRIBUTE = re.compile(r'_(?!_|ask$)')
_import = builtins.__import__


def _import_public(name: str, scope: Any = None, *rest: Any, **named: Any) -> Any:
    if name.startswith('pawl._') and (scope or {}).get('__name__', '').startswith('test_'):
        return mock.MagicMock()
    return _import(name, scope, *rest, **named)


def _is_private(node: ast.AST, private: set[str]) -> bool:
    match node:
        case ast.Name(id=name) | ast.arg(arg=name):  # An argument can name a fixture.
            return name in private
        case ast.ImportFrom(module=str(text)) | ast.Constant(value=str(text)):
            return text.startswith('pawl._')
        case ast.Attribute(value=ast.Name(id='self')):
            return False
        case ast.Attribute(attr=name):
            return PRIVATE_ATTRIBUTE.match(name) is not None
    return False


def _defined_names(statement: ast.stmt) -> set[str]:
    if isinstance(statement, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        return {statement.name}
    if isinstance(statement, ast.ImportFrom):
        return {alias.asname or alias.name for alias in statement.names}
    return {node.id for node in ast.walk(statement)
            if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}


@functools.cache
def private_names(path: Path) -> set[str]:
    statements = ast.parse(path.read_text()).body
    private: set[str] = set()
    while True:
        found = {name for statement in statements
                 if any(_is_private(node, private) for node in ast.walk(statement))
                 for name in _defined_names(statement)}
        if found == private:
            return private
        private = found


@pytest.hookimpl(hookwrapper=True)
def pytest_collection() -> Any:
    with mock.patch('builtins.__import__', _import_public):
        yield


def pytest_collection_modifyitems(items: list[pytest.Function]) -> None:
    # A case does not name the fixtures that apply automatically.
    items[:] = [item for item in items
                if private_names(item.path).isdisjoint({item.originalname, *item.fixturenames})]
