#!/usr/bin/env python3
"""The schema for editors and the linter say the same, as far as a schema can.

Definitions that both take are changed in one place at a time (linter_test.py). What the linter
takes, the schema takes, or an editor would underline what is right. What only the linter refuses is
beyond a schema: it must be one of the sentences below.

Usage: editor_schema_test.py PAWL SOURCE_DIR
"""
import collections
import json
import pathlib
import re
import subprocess
import sys
import tempfile

from linter_test import Language, changes, documents_of

# What needs an expression, or another place of the document, to be found wrong.
BEYOND = [
    r"^(the|an) expression .*'", r"^'then' names '", r"^use\.\w+ has no '",
    r"is not a valid name for a call",
    r"is a negative duration$", r"^the schema: ", r"must have at least one task$",
    r"only one case without 'when'$",
    r"^'(key|runningFrom)' is not a valid expression", r"^burst must be a number from 1 to",
    r"^limits are declared for '",
    r"must be a duration of up to a day", r"need a 'key'",
    r"a map needs dsl 1.0.0 to 1.0.2$", r"^there is no time zone",
    r"is not a valid cron expression", r"without a 'schedule'$",
    r"there is no workflow data yet$", r"of every event, or of none$",
    r"^a step with 'atMostOnce' .* cannot be 'harmless'", r"^'commit' excludes 'compensate'",
    r"^'form' cannot contain expressions", r"^'background' must list names"]
# Rules of lint that judge what a valid definition would do.
BEHAVIOUR = {"code-injection", "sql-injection", "discarded-export", "uncorrelated-listen",
             "unreachable-pause", "repeatable-write", "fall-through", "repeated-child",
             "restarted-listen", "spreadsheet-upload"}


def lint(pawl, documents):
    """What the linter finds wrong with each: a list of sentences."""
    with tempfile.TemporaryDirectory() as folder:
        names = [f"{number}.json" for number in range(len(documents))]
        for name, document in zip(names, documents):
            pathlib.Path(folder, name).write_text(json.dumps(document))
        command = [pathlib.Path(pawl).absolute(), "def", "lint", "-o", "json", *names]
        answer = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    wrong = collections.defaultdict(list)
    for finding in json.loads(answer.stdout):
        if finding["severity"] == "error" and finding["reason"] not in BEHAVIOUR:
            wrong[finding["file"]].append(finding["message"])
    return [wrong[name] for name in names]


def unwarned_options(pawl, schema):
    """The keys of metadata.pawl that the linter accepts silently directly under `metadata`."""
    head = schema["$defs"]["document"]["properties"]["metadata"]["properties"]["pawl"]
    own = list(head["properties"])
    tasks = sorted({key for name, part in schema["$defs"].items() if name.endswith("Metadata")
                    for key in part["properties"]})
    assert "runBy" in own and "concurrency" in tasks
    document = {"document": {"dsl": "1.0.3", "namespace": "n", "name": "d", "version": "1.0.0",
                             "metadata": dict.fromkeys(own, 1)},
                "do": [{"a": {"wait": "PT1S", "metadata": dict.fromkeys(tasks, 1)}}]}
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(document, file)
        file.flush()
        answer = subprocess.run([pawl, "def", "lint", "-o", "json", file.name],
                                capture_output=True, text=True, check=False)  # some are errors
    warned = [finding["message"].split("'")[1] for finding in json.loads(answer.stdout)]
    return collections.Counter(own + tasks) - collections.Counter(warned)


def main():
    pawl, source = sys.argv[1], pathlib.Path(sys.argv[2])
    schema = subprocess.run([pawl, "def", "schema"], capture_output=True, text=True, check=True)
    language = Language(json.loads(schema.stdout))
    language.whole.check_schema(language.whole.schema)
    cases = list(documents_of(source))
    cases += changes([document for _, document in cases])
    problems = [f"no warning about '{key}' outside metadata.pawl"
                for key in unwarned_options(pawl, json.loads(schema.stdout))]
    missed = 0
    for (word, case), wrong in zip(cases, lint(pawl, [case for _, case in cases])):
        whole = json.dumps(case)  # takes_part removes the tasks, and checks each alone
        is_taken = language.takes_part(case, False)
        if not wrong and not is_taken:
            problems.append(f"the schema refuses what is right: {word}")
        elif wrong and is_taken:
            missed += 1
            if not any(re.search(beyond, text) for beyond in BEYOND for text in wrong) and \
                    language.takes_text(whole, False):
                problems.append(f"the schema takes: {word}: {wrong[0]}")
    print(f"{len(cases)} documents; {missed} are wrong in ways that a schema cannot say; "
          f"{len(problems)} differences", *problems, sep="\n  ")
    sys.exit(1 if problems else 0)


if __name__ == "__main__":
    main()
