#!/usr/bin/env python3
"""What the published schema of the language refuses, `pawl def lint` refuses too.

Definitions that both take are changed in one place at a time: each key is left out, each map gets
one more, and each value becomes one of every other kind, or empty. A change is tried once for each
place of the language, whatever the tasks there are called.

Usage: linter_test.py PAWL SOURCE_DIR
"""
import copy
import functools
import gc
import json
import pathlib
import pickle
import re
import subprocess
import sys
import tempfile

import jsonschema
import yaml

SCHEMA = "tests/vectors/language/workflow-1.0.3.schema.yaml"
VALUES = [None, True, 7, -7, 1.5, "", "nonsense", "${ . }", "a:b", "-PT1S", "PT1,5S", "PT",
          "x ${ . }", [], [1], ["nonsense"], ["${ . }"], [{}], {}, {"nonsense": 1},
          {"nonsense": "${ . }"}]
STANDARD_ERRORS = ["configuration", "validation", "expression", "authentication", "authorization",
                   "timeout", "communication", "runtime", "outcome-unknown"]


class Loader(yaml.SafeLoader):
    """YAML 1.2, where `on` is a word."""


Loader.yaml_implicit_resolvers = {
    first: [(tag, regexp) for tag, regexp in resolvers if tag != "tag:yaml.org,2002:bool"]
    for first, resolvers in yaml.SafeLoader.yaml_implicit_resolvers.items()}
Loader.add_implicit_resolver("tag:yaml.org,2002:bool", re.compile("true|false"), "tf")


def load(text):
    return yaml.load(text, Loader)


# ---- where pawl takes more, on purpose ----

def is_expression(value):
    return isinstance(value, str) and re.fullmatch(r"\s*\$\{.+\}\s*", value, re.S) is not None


def error_rewritten(error):
    """An error that is raised again has the status that it had, and the schema has no way to say
    so. The language's own types are known by their last word, as in the filter of a catch."""
    if is_expression(error.get("status")):
        error["status"] = 500
    if error.get("type") in STANDARD_ERRORS:
        error["type"] = "https://example.com/" + error["type"]
    # The schema that follows 1.0.3 allows a URN or a relative URI. A single word stays rejected.
    if isinstance(error.get("type"), str) and re.fullmatch(r"\S*[/:]\S*", error["type"]):
        error["type"] = "https://example.com/reference"


def duration_rewritten(duration):
    """One amount can be computed, so that nobody has to put ISO 8601 together."""
    for unit in ("days", "hours", "minutes", "seconds", "milliseconds"):
        if is_expression(duration.get(unit)):
            duration[unit] = 1


def event_rewritten(event):
    """What an event that is emitted does not say is filled in; later schemas want only its type."""
    if isinstance(event, dict) and isinstance(event.get("with"), dict):
        event["with"].setdefault("source", "https://example.com")


def loop_rewritten(loop):
    """The schema that follows 1.0.3 allows a list in `for.in`."""
    if isinstance(loop, dict) and isinstance(loop.get("in"), list):
        loop["in"] = "."


def rewritten(value):
    """The same as the schema would have it."""
    if isinstance(value, list):
        return [rewritten(part) for part in value]
    if not isinstance(value, dict):
        return value
    value = {key: rewritten(part) for key, part in value.items()}
    if "status" in value and "type" in value:
        error_rewritten(value)
    if is_expression(value.get("authority")):  # it differs between environments, as endpoints do
        value["authority"] = "https://example.com"
    duration_rewritten(value)
    event_rewritten(value.get("event"))
    loop_rewritten(value.get("for"))
    return value


# ---- the schema ----

def remembered(keyword):
    """The keyword with a cache of its verdicts: most parts of a changed document are unchanged."""
    verdicts = {}

    def check(validator, value, instance, schema):
        key = (value if isinstance(value, str) else id(value), repr(instance))
        if key not in verdicts:
            verdicts[key] = next(keyword(validator, value, instance, schema), None) is None
        if not verdicts[key]:
            yield jsonschema.ValidationError("invalid")
    return check


class Language:
    """The schema, asked about each task by itself: it tries every kind of task on each one, and
    would do so again for all that lies inside."""

    def __init__(self, schema):
        formats = jsonschema.FormatChecker(formats=())
        formats.checks("json-pointer")(
            lambda value: not isinstance(value, str) or value[:1] in ("", "/"))
        plain = jsonschema.Draft202012Validator
        keywords = {name: remembered(plain.VALIDATORS[name])
                    for name in ("$ref", "oneOf", "anyOf", "allOf", "properties")}
        self.whole = jsonschema.validators.extend(plain, keywords)(schema, format_checker=formats)
        self.tasks = self.whole.evolve(schema={"$ref": "#/$defs/taskList"})

    @functools.lru_cache(maxsize=None)
    def takes_text(self, text, is_task):
        return (self.tasks if is_task else self.whole).is_valid(json.loads(text))

    def takes_part(self, part, is_task):
        """`part` is a document, or a list of one task; the lists of tasks in it are asked alone."""
        lists = []
        holders = [*part[0].values()] if is_task and isinstance(part[0], dict) else [part]
        holders += [holder[key] for holder in holders if isinstance(holder, dict)
                    for key in ("catch", "fork", "foreach") if key in holder]
        for holder in holders:
            for key in ("do", "try", "branches"):
                if isinstance(holder, dict) and isinstance(holder.get(key), list):
                    lists += holder[key]
                    holder[key] = []
        return self.takes_text(json.dumps(part, sort_keys=True), is_task) and \
            all(self.takes_part([task], True) for task in lists)

    def takes(self, document):
        return self.takes_part(rewritten(document), False)


# ---- the changes ----

def place_of(path):
    """Where a path leads within its task, without the names and numbers that are free."""
    parts = ["*" if isinstance(part, int) else part for part in path]
    for i in range(len(parts) - 2):
        if parts[i] in ("do", "try", "branches", "switch") and parts[i + 1] == "*":
            parts[i + 2] = "*"
            if parts[i] != "switch":
                parts[:i + 2] = [""] * (i + 2)
    if parts[0:1] == ["use"]:
        parts[2:3] = ["*"] * len(parts[2:3])
    return "/".join(part for part in parts if part)


def nodes_of(value, path=()):
    """Every path in a value, with what stands there."""
    yield path, value
    parts = value.items() if isinstance(value, dict) else \
        enumerate(value) if isinstance(value, list) else ()
    for key, part in parts:
        yield from nodes_of(part, (*path, key))


def changed(document, path, change):
    """A copy in which `change(container, key)` was done to the place."""
    whole = [pickle.loads(pickle.dumps(document))]  # several times faster than deepcopy
    at, key = whole, 0
    for part in path:
        at, key = at[key], part
    change(at, key)
    return whole[0]


def put(value):
    def change(container, key):
        container[key] = copy.deepcopy(value)
    return change


def drop(container, key):
    del container[key]


def add(container, key):
    container[key]["nonsense"] = 1


def changes_of(path, value):
    """What is done to a value: a word for it, and the change."""
    if path:
        yield "left out", drop
    if isinstance(value, dict):
        yield "with one more key", add
    for other in VALUES:
        yield f"as {json.dumps(other)}", put(other)


def changes(documents):
    """Every change of every document, once for each place, with and without expressions."""
    gc.disable()  # the collector would scan the growing list of copies again and again
    seen = set()
    for document in documents:
        for path, value in nodes_of(document):
            place, has_expression = place_of(path), "${" in json.dumps(value)
            for word, change in changes_of(path, value):
                what = (place, word, has_expression)
                if what not in seen:
                    seen.add(what)
                    yield f"{what[0] or 'the document'} {word}", changed(document, path, change)


# ---- the definitions ----

def documents_of(source):
    """The examples, the definitions of the tests, and each example of the language's page."""
    for pattern in ("tests/workflow/*/*.yaml", "tests/process/*/*.yaml", "examples/*/*.yaml"):
        for path in sorted(source.glob(pattern)):
            # The designer generates the first, and the second holds a cluster's settings.
            if path.name in ("equipment.yaml", "pawl.yaml"):
                continue
            # Not scenarios, a Kafka mapping, an AsyncAPI document or the paths of webhooks.
            if not path.name.endswith((".test.yaml", "kafka.yaml", "warehouse.yaml", "hooks.yaml")):
                yield path.name, load(path.read_text())
    head = {"dsl": "1.0.3", "namespace": "test", "name": "example", "version": "1.0.0"}
    page = "".join(map(pathlib.Path.read_text, sorted(source.glob("docs/reference/language/*.md"))))
    for text in re.findall(r"^```yaml\n(.*?)^```", page, re.M | re.S):
        example = load(text)
        yield text, example if isinstance(example, dict) else {"document": head, "do": example}


def lint(pawl, documents):
    """Which of them the linter takes."""
    with tempfile.TemporaryDirectory() as folder:
        names = [f"{number}.json" for number in range(len(documents))]
        for name, document in zip(names, documents):
            pathlib.Path(folder, name).write_text(json.dumps(document))
        answer = subprocess.run([pathlib.Path(pawl).absolute(), "def", "lint", *names], cwd=folder,
                                capture_output=True, text=True, check=False)
    taken = {line.split(":")[0] for line in answer.stdout.splitlines()}
    refused = {line.split(":")[0] for line in answer.stderr.splitlines() if ": error: " in line}
    assert taken | refused == set(names) and not taken & refused, answer.stderr[-1000:]
    return [name in taken for name in names]


def main():
    pawl, source = sys.argv[1], pathlib.Path(sys.argv[2])
    language = Language(load((source / SCHEMA).read_text()))
    names, documents = zip(*documents_of(source))
    for name, document, is_taken in zip(names, documents, lint(pawl, documents)):
        if not is_taken or not language.takes(document):
            sys.exit(f"{'the schema' if is_taken else 'pawl'} refuses this:\n{name}")
    words, cases = zip(*changes(documents))
    taken = [(word, case) for word, case, is_taken in zip(words, cases, lint(pawl, cases))
             if is_taken]
    wrong = [word for word, case in taken if not language.takes(case)]
    print(f"{len(cases)} changes; pawl takes {len(taken)}, of which the schema refuses "
          f"{len(wrong)}", *wrong, sep="\n  ")
    assert not language.takes({**documents[0], "do": [{"a": {"nonsense": 1}}]})
    sys.exit(1 if wrong else 0)


if __name__ == "__main__":
    main()
