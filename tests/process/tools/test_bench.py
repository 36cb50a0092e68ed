"""The logic of scripts/bench. Nothing here is timed."""

import json
import os
import subprocess
import tempfile
import xml.etree.ElementTree as ET
from types import SimpleNamespace

import bench_budget
import bench_compare
import bench_large
import bench_production
import bench_steps
import calm_disk
import lost_machine
import memory_cap
import pytest
from figures import median, median_ratios, warm_until_steady
from harness import ROOT, BenchError
from production_job import Sample, summarize


def bench(*words, **variables):
    return subprocess.run([ROOT / 'scripts' / 'bench', *words], env=os.environ | variables,
                          capture_output=True, text=True, check=False)


def steps(rate):
    return {'steps_per_s': rate, 'p50_ms': 2.0, 'p99_ms': rate / 100, 'syncs_per_step': 0.1,
            'cpu_us_per_step': {'servers': 30, 'client': 4}, 'lost': 0}


def answers(*results):
    remaining = list(results)

    def measure():
        result = remaining.pop(0)
        if isinstance(result, str):
            raise BenchError(result)
        return result
    return measure


def test_a_failed_peer_is_reported_and_the_comparison_continues(capsys):
    puts = {'puts_per_s': 100, 'p50_ms': 1, 'p99_ms': 2, 'cpu_us_per_put': {'servers': 9}}
    row = bench_compare.compare(16, 3, {
        'steps': answers(steps(500), steps(300), steps(400)),
        'etcd': answers('too late', puts, puts),
        'restate': answers('down', 'down', 'down'),
    })
    assert (row['steps']['steps_per_s'], row['steps']['tail_ratio_max']) == (400, 2.5)
    assert (row['etcd']['runs'], row['of_etcd']) == (2, 4)
    assert 'restate' not in row
    assert row['failed'] == {'etcd': ['too late'], 'restate': ['down'] * 3}
    progress = capsys.readouterr()
    assert progress.out == ''
    assert 'c=16, run 1 of 3: etcd failed: too late' in progress.err
    assert 'c=16, run 3 of 3: steps, 400 steps per s' in progress.err

    lines = bench_compare.describe([row], 3).splitlines()
    assert lines[2].split()[:4] == ['16', '-', '-', '400']
    assert lines[2].split()[-4:] == ['failed'] * 4
    assert lines[3] == 'c=16: etcd failed in 1 of 3 runs: too late'
    bars = ET.fromstring(bench_compare.draw([row])).findall('{*}rect[@x]')
    assert [int(bar.get('width')) for bar in bars] == [440, 110]


def test_medians_are_taken_per_figure_and_losses_are_added():
    runs = [{'a': a, 'cpu': {'b': b}, 'lost': n} for a, b, n in [(1, 9, 0), (3, 8, 2), (2, 7, 0)]]
    assert median(runs) == {'a': 2, 'cpu': {'b': 8}, 'lost': 2, 'runs': 3}


def test_ratios_are_taken_within_each_pair():
    pairs = [({'a': own, 'b': 1}, {'a': base, 'b': base - 1})
             for own, base in [(4, 1), (16, 8), (3, 6)]]
    assert median_ratios(pairs) == {'a': 2}


def test_the_last_release_is_compared_run_by_run():
    released = [steps(rate) | {'workers': 1} for rate in (100, 200, 400)]
    figures = bench_steps.compare([steps(90), steps(300), steps(400)], released)
    line = bench_steps.comparison_report('old').format(old=figures)
    assert '200 steps/s' in line and line.endswith('1.0 times its rate (0.9 to 1.5)')


def test_a_lost_machine_is_judged_by_the_books_of_the_service():
    runs = {'paid': {'status': 'completed'}, 'cleared': {'status': 'faulted'},
            'doubted': {'status': 'faulted', 'unknownOutcomes': 1}}
    assert lost_machine.audit(runs, ['paid']) == {
        'stopped': 2, 'unknown': 1, 'never_sent': 2, 'wrong': 0}
    assert lost_machine.audit(runs, ['cleared', 'doubted', 'doubted']) == {
        'stopped': 2, 'unknown': 1, 'never_sent': 0, 'wrong': 3}


def test_a_warm_up_lasts_while_the_rate_rises():
    rates = [100, 200, 210, 212, 999]
    warm_until_steady(lambda seconds: steps(rates.pop(0)))
    assert rates == [999]


def production(workflows, node_seconds, store_bytes):
    begin = Sample({'completed': 500}, 3, {'node': 1, 'stats': 1, 'worker': 1, 'client': 1})
    end = Sample({'completed': 500 + workflows, 'p50_ms': 2, 'p99_ms': 9}, 13,
                 {'node': 1 + node_seconds, 'stats': 2, 'worker': 8, 'client': 5})
    return summarize(begin, end) | {'store_bytes_per_run': store_bytes}


def test_production_counts_all_processes_and_compares_only_what_was_measured():
    own = production(1000, 2, 6000)
    assert (own['steps_per_s'], own['cpu_us_per_step']['servers']) == (300, 1000)

    ratios = bench_production.compare({
        'pawl': [own], 'release': [production(500, 2, 8000)], 'restate': [production(50, 9, 0)],
        'restate-cluster': [production(25, 9, 0)]})
    assert {label: row['ratio'] for label, row in ratios.items()} == pytest.approx({
        'steps/s, against the last release': 2,
        'CPU us per step of all processes, against the last release': 0.5,
        'CPU us per step of all servers, against the last release': 0.5,
        'store bytes per finished run, against the last release': 0.75,
        'steps/s, against Restate': 20,
        'CPU us per step of all processes, against Restate': 14 / 21 / 20,
        'CPU us per step of all servers, against Restate': 3 / 10 / 20,
        'steps/s, against three Restate nodes': 40,
        'CPU us per step of all processes, against three Restate nodes': 14 / 21 / 40,
        'CPU us per step of all servers, against three Restate nodes': 3 / 10 / 40})
    own |= {'runs': 3, 'node_memory_mb': 50, 'statistics_catch_up_s': 0.25}
    lines = bench_production.describe({'setting': ['two cores'], 'systems': {'pawl': own},
                                       'ratios': ratios, 'failed': {'restate': ['down']}})
    assert lines.splitlines()[3].split()[:6] == ['pawl', '3', '300', '2/9', 'all', '4667,']
    assert '0.75   (6000.0 / 8000.0)' in lines and lines.endswith('restate failed: down')

    with pytest.raises(BenchError, match='no workflow completed'):
        production(0, 1, 0)


def test_the_budget_rejects_excess_unlisted_and_missing_figures():
    limits = {'within': '2', 'over': '2', 'gone': '1'}
    assert bench_budget.violations({'within': 2.0, 'over': 2.5, 'new': 1.0}, limits) == [
        'gone has a limit and is not measured',
        'over is 2.5 a step; its limit is 2',
        'new has no limit (measured: 1.0)',
    ]


@pytest.mark.parametrize(('words', 'message'), [
    ([], 'BENCHMARK'),
    (['stepz'], "invalid choice: 'stepz'"),
    (['steps', '--runs', '0'], '--runs: must be at least 1'),
    (['compare', '--concurrency', '1,,2'], "'' is not a whole number"),
])
def test_wrong_arguments_are_rejected_before_anything_is_built(words, message):
    result = bench(*words, PAWL_BUILD='/nonexistent')
    assert (result.returncode, result.stdout) == (2, '')
    assert message in result.stderr


@pytest.mark.release
def test_shapes_measures_the_loops_and_the_growth_cases():
    result = bench('shapes', '--nodes', '1', '--runs', '1', '--seconds', '1', '--items', '200',
                   '--children', '10', '--keys', '10', '--wide', '20', '--json')
    assert result.returncode == 0, result.stderr
    figures = json.loads(result.stdout)
    assert figures['items']['steps_per_s'] > 0 and figures['children']['steps_per_s'] > 0
    assert figures['queued']['queued_share'] > 0
    assert figures['run_limits']['ratio'] > 0
    assert {name: list(case['ratio_to']) for name, case in figures['growth'].items()} == {
        'function-children': ['narrow', 'definition'], 'event-waits': ['narrow'],
        'input-reads': ['narrow'], 'merged-records': ['narrow'], 'inline-steps': ['narrow']}


@pytest.mark.release
@pytest.mark.parametrize('words', [[], ['--loop']], ids=['thread', 'loop'])
def test_steps_prints_the_released_json_fields(words):
    result = bench('steps', '--nodes', '1', '--runs', '1', '--seconds', '1', '--json', *words)
    assert result.returncode == 0, result.stderr
    assert json.loads(result.stdout).keys() >= {
        'concurrency', 'workers', 'steps_per_s', 'workflows_per_s', 'p50_ms', 'p99_ms', 'p999_ms',
        'cpu_us_per_step', 'syncs_per_s', 'syncs_per_step', 'commits_per_step', 'lost', 'runs'}


def test_large_checks_the_free_space_before_anything_is_built():
    result = bench('large', '--large', str(10**12), PAWL_BUILD='/nonexistent')
    assert (result.returncode, result.stdout) == (1, '')
    assert 'GB free; set TMPDIR, or lower --large' in result.stderr


def test_values_checks_the_free_space_before_anything_is_built():
    result = bench('values', '--gigabytes', str(10**9), PAWL_BUILD='/nonexistent')
    assert (result.returncode, result.stdout) == (1, '')
    assert 'GB free; set TMPDIR, or lower --gigabytes' in result.stderr


def test_large_reports_a_failed_store_and_an_omitted_part():
    figures = {'steps': {'small': {'steps_per_s': 2000}, 'large': {'steps_per_s': 1500}},
               'restart': {'small': {'pause_ms': 30, 'transfer_pause_ms': 20}},
               'notes': ['No cap.']}
    lines = [' '.join(line.split()) for line in bench_large.describe(figures, 10, 100).splitlines()]
    assert lines[1:] == ['Steps/s 2,000 1,500 0.75 a ratio of at least 0.85',
                         'Leadership transfer: longest pause, ms 20 failed',
                         'Rolling restart: longest pause, ms 30 failed as for a transfer',
                         'No cap.']


@pytest.mark.parametrize('slow_seconds, freed_gb, waited_seconds', [
    (0, 6, 5), (20, 6, 25), (1000, 6, 60), (0, 0.1, 1)])
def test_large_waits_until_syncs_are_fast_but_not_forever(
        monkeypatch, tmp_path, slow_seconds, freed_gb, waited_seconds):
    clock = SimpleNamespace(now=0)

    def sleep(seconds):
        clock.now += seconds

    virtual_time = SimpleNamespace(monotonic=lambda: clock.now, sleep=sleep)
    monkeypatch.setattr(calm_disk, 'time', virtual_time)
    monkeypatch.setattr(os, 'fdatasync', lambda _: sleep(0.1 if clock.now < slow_seconds else 0))
    calm_disk.await_calm_disk(tmp_path, freed_gb)
    assert clock.now == pytest.approx(waited_seconds, abs=0.2)


@pytest.mark.slow
@pytest.mark.unsanitized
def test_large_measures_every_row_and_leaves_nothing_behind(pytestconfig):
    parent = memory_cap.own_group()

    def groups():
        return set(parent.glob('pawl-bench.*')) if parent else set()

    before = groups()
    with tempfile.TemporaryDirectory() as directory:  # tmp_path is too long for a socket's path
        result = bench('large', '--small', '400', '--large', '2000', '--runs', '1',
                       '--seconds', '1', '--concurrency', '8', '--json', TMPDIR=directory,
                       PAWL_BUILD=pytestconfig.getoption('build'))
        assert result.returncode == 0, result.stderr
        assert (os.listdir(directory), groups()) == ([], before)

    figures = json.loads(result.stdout)
    assert [figures['import'][size]['open_runs'] for size in bench_large.SIZES] == [100, 500]
    for row in bench_large.ROWS:
        if row.part != 'import' and (parent or row.part != 'capped'):
            assert all(figures[row.part][size][row.figure] > 0 for size in bench_large.SIZES), row
