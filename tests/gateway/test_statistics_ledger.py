"""The statistics against a ledger that the test keeps with its own clock."""

import collections
import datetime
import time
import zoneinfo

from cluster import wait_until
from contract import Api
from gateway import Gateway
from stats import Stats, current

EXPENSE = """document: { dsl: '1.0.3', namespace: shop, name: expense, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - receipt: { listen: { to: { one: { with: { type: receipt }, correlate: {} } } } }
  - both: { listen: { to: { all: [{with: { type: first }, correlate: {}},
          {with: { type: second }, correlate: {}}] } } }
  - race:
      fork:
        compete: true
        branches:
          - reply: { listen: { to: { one: { with: { type: reply }, correlate: {} } } } }
          - deadline: { wait: P1D }
  - approve: { call: pawl.human, with: { title: '${ $workflow.input }', groups: [finance] } }
  - mark: { call: pawl.attributes, with: { outcome: '${ .value.outcome }' } }
  - items:
      for: { in: '${ [1, 2, 3] }' }
      metadata: { pawl: { concurrency: 3 } }
      do: [rest: { wait: '${ "PT0.\\($item)S" }' }]
  - late:
      try:
        - never:
            listen: { to: { one: { with: { type: never }, correlate: {} } } }
            timeout: { after: PT0.1S }
      catch: { do: [done: { set: { ok: true } }] }
"""
QUICK = """document: { dsl: '1.0.3', namespace: shop, name: quick, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [done: { set: { ok: true } }]
"""
RUNS = 4


def open_shop(test, definition):
    test.cluster(1).form()
    reader = Stats(test).start()
    api = Api(Gateway(test, *reader.gateway_options).start())
    api.deploy(definition)
    return reader, api


def timed(action, *arguments, **options):
    """Returns the milliseconds between which the cluster applied the action."""
    before = time.time()
    action(*arguments, **options)
    return before * 1000, time.time() * 1000


def test_waiting_times_agree_with_a_ledger(test):
    reader, api = open_shop(test, EXPENSE)

    def signal(kind):
        def send(run):
            api.signalWorkflow({"type": kind}, workflowId=f"e{run}")
            wait_until(
                "the event to be consumed",
                lambda: not api.getWorkflow(workflowId=f"e{run}").get("pendingEvents"),
            )

        return send

    def approve(run):
        (task,) = [t for t in api.listHumanTasks()["tasks"] if t["title"] == f"e{run}"]
        api.completeHumanTask(
            {"data": {"outcome": "paid" if run else "declined"}}, taskId=task["id"]
        )

    def start(run):
        api.start(
            "expense", f"e{run}", f"e{run}", attributes={"outcome": "open", "total": 10 + run}
        )

    moments = []
    for action in (start, *map(signal, ("receipt", "first", "second", "reply")), approve):
        moments.append([timed(action, run) for run in range(RUNS)])
        time.sleep(0.1)
        if len(moments) == 3:  # the open waits are stored
            current(api, "expense")
            reader.kill()
            reader.start()
    wait_until("the runs", lambda: api.countWorkflows(q="status = completed")["count"] == RUNS)
    finished = [(0, time.time() * 1000)] * RUNS

    report = current(api, "expense", attribute="outcome")
    tasks = {task["task"].rpartition("/")[2]: task for task in report["tasks"]}

    def bounds(begins, ends):
        pairs = list(zip(begins, ends, strict=True))
        low = sum(end[0] - begin[1] for begin, end in pairs) / RUNS
        return low - 2, sum(end[1] - begin[0] for begin, end in pairs) / RUNS + 2

    tail = bounds(moments[5], finished)[1]
    ledger = {
        "receipt": (RUNS, *bounds(moments[0], moments[1])),
        "both": (RUNS, *bounds(moments[1], moments[3])),
        "reply": (RUNS, *bounds(moments[3], moments[4])),
        "deadline": (RUNS, *bounds(moments[3], moments[4])),
        "approve": (RUNS, *bounds(moments[4], moments[5])),
        "rest": (3 * RUNS, 200, tail - 100),
        "never": (RUNS, 100, tail - 300),
    }
    assert {name for name, task in tasks.items() if task["waitTime"]} == set(ledger)
    assert {name for name, task in tasks.items() if task["count"]} == {*ledger, "mark", "done"}
    assert tasks["never"]["failures"] == RUNS
    for name, (count, low, high) in ledger.items():
        task = tasks[name]
        assert task["count"] == task["waitTime"]["count"] == count, name
        assert low <= task["waitTime"]["meanMs"] <= high, name
        assert task["queueTime"] is task["workTime"] is None, name
    assert [(g["value"], g["completed"], g["sums"][0]["completed"]) for g in report["groups"]] == [
        ("paid", 3, 36),
        ("declined", 1, 10),
    ]
    assert_the_command_prints_it(test, reader, report)


def assert_the_command_prints_it(test, reader, report):
    def command(*words):
        return test.pawl("def", "stats", *reader.gateway_options, *words, namespace="shop")

    assert command("expense", "-o", "json").json["tasks"] == report["tasks"]
    lines = command("expense").out.splitlines()
    assert lines[1] == "4 completed, 0 faulted, 0 cancelled, 0 terminated, 0 open"
    (approve,) = [line.split() for line in lines if "/approve" in line]
    assert approve[:6] == ["1.0.0", "/do/3/approve", "4", "0", "-", "-"]
    assert approve[6].endswith("s")
    start = f"{datetime.date.today() - datetime.timedelta(days=20)}T00:00+01:00"
    assert command("expense", "-o", "json", "--from", start).json["from"].endswith("T23:00:00.000Z")
    assert command("expnse").code == command("expense", "--version", "2.0.0").code == 3
    assert command("expense", "--from", "monday").code == 2
    assert "must be before" in command("expense", "--from", "2999-01-01").err
    reader.kill()
    assert command("expense").code == 5


def test_the_largest_customers_and_local_days_agree_with_a_ledger(test):
    _, api = open_shop(test, QUICK)
    orders = [(f"small-{i}", 1 + i % 7) for i in range(120)]
    orders += [("frequent", 2)] * 9 + [("whale", 53_126)]
    runs, totals = collections.Counter(), collections.Counter()
    for number, (customer, total) in enumerate(orders):
        api.start("quick", f"q{number}", attributes={"customer": customer, "total": total})
        runs[customer] += 1
        totals[customer] += total

    for ledger, options in ((runs, {}), (totals, {"sortBy": "total"})):
        report = current(api, "quick", attribute="customer", **options)
        *listed, rest = report["groups"]
        assert [ledger[group["value"]] for group in listed] == [
            size for _, size in ledger.most_common(100)
        ]
        for group in listed:
            assert group["started"] == group["completed"] == runs[group["value"]]
            assert group["sums"][0]["started"] == totals[group["value"]]
            assert group["maxUncounted"] == report["maxUncounted"] == 0
        assert rest["started"] == len(orders) - sum(group["started"] for group in listed)

    now = datetime.datetime.now(datetime.UTC)
    for name in ("Asia/Kolkata", "America/St_Johns", "Pacific/Kiritimati"):
        since = {"from": (now - datetime.timedelta(days=70)).isoformat()}
        report = current(api, "quick", interval="month", timeZone=name, **since)
        starts = [
            datetime.datetime.fromisoformat(each["from"]).astimezone(zoneinfo.ZoneInfo(name))
            for each in report["series"]
        ]
        assert {f"{start:%d %T}" for start in starts[1:]} == {"01 00:00:00"}
        assert sum(each["runs"]["started"] for each in report["series"]) == len(orders)
    assert "Mars/Base" in api.getNamespaceStatistics(timeZone="Mars/Base", status=400)["detail"]
