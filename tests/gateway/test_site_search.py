"""The search of the site that scripts/build-manual has built. console/e2e tests its dialog."""
import json
import re
import subprocess
from pathlib import Path

import pytest

from cluster import ROOT


def search(queries: list[str], count: int = 3) -> dict[str, list[str]]:
    """Returns the first hits of each query."""
    lines = subprocess.run(['node', f'{ROOT}/tests/docs/search.cjs', f'{ROOT}/build/manual'],
                           input='\n'.join(queries), stdout=subprocess.PIPE, text=True,
                           check=True).stdout.splitlines()
    return {query: json.loads(line)[:count] for query, line in zip(queries, lines, strict=True)}


def misses(answers: dict[str, list[str]]) -> dict[str, list[str]]:
    """Returns the queries without an answer among their hits. questions.txt has the notation."""
    return {query: hits for query, hits in search(list(answers)).items()
            if not any(answer.rstrip('#') == hit or hit.startswith(f'{answer}#')
                       for answer in answers[query] for hit in hits)}


def read_questions(file: Path) -> dict[str, list[str]]:
    rows = [line.split(' | ') for line in file.read_text().splitlines() if line[0] != '#']
    return {question: answers.split() for question, answers in rows}


def find_all(pattern: str, *globs: str) -> list[str]:
    return [name for glob in globs for file in Path(ROOT).glob(glob)
            for name in re.findall(pattern, file.read_text(), re.M)]


def test_it_answers_common_questions() -> None:
    questions = read_questions(Path(ROOT, 'tests/docs/questions.txt'))
    unanswered = misses(questions)
    assert len(questions) == 30 and len(unanswered) <= 3, unanswered


def test_every_topic_belongs_to_a_section() -> None:
    index = json.loads(Path(ROOT, 'build/manual/search/search_index.json').read_text())
    indexed = {section['location'] for section in index['docs'] if section['topics']}

    topics = Path(ROOT, 'packaging/manual/topics.yaml').read_text()
    described = {f'{page}#{anchor}'.removesuffix('#top')
                 for page, sections in re.findall(r'^(\S+):\n((?: .*\n)+)', topics, re.M)
                 for anchor in re.findall(r'^  (\S+):', sections, re.M)}
    assert described and described == indexed


def test_it_knows_other_words_for_a_subject() -> None:
    assert misses({'cleanup': ['source/examples/patterns/index.html#clean-up',
                               'guides/code.html#errors-compensation-and-cancellation'],
                   'user task': ['guides/human-tasks.html'],
                   'signal': ['guides/signals.html'],
                   'retry': ['guides/errors.html', 'reference/language/error-handling.html'],
                   'kuberentes': ['operating/kubernetes.html'],
                   'tenancy': ['guides/rate-limits.html#quotas']}) == {}


def test_the_internals_come_last() -> None:
    found = search(['deterministic', 'LMDB', 'workflows with uses'], count=20)
    assert found['LMDB'][-1].startswith('internals/')

    for query, hits in found.items():
        are_last = [hit.startswith('internals/') for hit in hits]
        assert are_last == sorted(are_last) and not are_last[0], (query, hits)


@pytest.mark.slow
def test_it_finds_every_name_that_pawl_prints() -> None:
    # Other tests compare the generated pages with the programs' tables.
    codes = [f'PAWL_{code}' for code in find_all(r'^\| `([A-Z_]+)`', 'docs/reference/errors.md')]
    reasons = find_all(r'^REASON_ROW\(\w+, \w+, "([^"]+)"', 'proto/reasons/reasons.def')
    commands = find_all(r'^##+ (pawl .*)', 'docs/reference/cli.md')
    node_metrics = find_all(r'^\| `(pawl_\w+)`', 'docs/reference/metrics.md')
    other_metrics = find_all(r'(?:prometheus_\w+\(\w+, |\{|name = )"(pawl_[a-z_]+)"',
                             'programs/**/*.c')
    kinds = ((codes, 30, ['errors']), (reasons, 150, ['reasons']), (node_metrics, 50, ['metrics']),
             (other_metrics, 50, ['service-metrics', 'health']))

    answers = {name: [f'reference/cli.html#{name.replace(" ", "-")}'] for name in commands}
    assert len(answers) > 100
    for names, least, pages in kinds:
        assert len(names) >= least
        answers |= {name: [f'reference/{page}.html' for page in pages] for name in names}
    assert misses(answers) == {}


def test_it_takes_any_text() -> None:
    message = "error[PAWL_EXISTS]: the workflow 'o1' exists"
    hits = search(['qqqqq', '', '*', 'title:^~', 'constructor', '--strict', 'for',
                   'backups: resto', message])
    assert hits['qqqqq'] == hits[''] == hits['*'] == []
    assert hits['for'] and hits['--strict']
    assert any(hit.startswith('operating/recovery.html') for hit in hits['backups: resto'])
    assert 'reference/errors.html' in hits[message]
