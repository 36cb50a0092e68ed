"""The Go examples of the guide to functions, in the sandbox and on a real cluster."""
import os
import pathlib
import re

from cluster import ROOT, wait_until
from code_programs import Programs
from gateway import token_of
from printed_definitions import check_accepted

MODULE = f'''module example
go 1.27
require pawl.example/pawl v0.0.0
replace pawl.example/pawl => "{ROOT}/sdk/go"
'''
# What the guide says about its examples, beyond the tests that it shows.
GUIDE_TESTS = '''package main

import ("context"; "errors"; "fmt"; "testing"; "time")
import ("pawl.example/pawl"; "pawl.example/pawl/api"; "pawl.example/pawl/workflow")
import "pawl.example/pawl/workflow/workflowtest"

func start[I, O any](t *testing.T, code func(*workflow.Context, I) (O, error), input I) (
    *workflowtest.Sandbox, *workflowtest.Run[O],
) {
    worker, f := newWorker(), workflow.Function[I, O]{Name: "f", Version: "1.0.0"}
    f.Handle(worker, code)
    report.Handle(worker, runReport)
    welcome.Handle(worker, runWelcome)
    writeAudit.Handle(worker, writeAuditLine)
    debit.Handle(worker, debitAccount)
    price.Handle(worker, func(context.Context, pawl.Step[string]) (int, error) { return 7, nil })
    for _, name := range []string{reserve.Type, ask.Type, notify.Type, book.Type, unbook.Type,
        create.Type, remove.Type, render.Type, printLabel.Type, sendMail.Type} {
        pawl.Handle(worker, name, func(ctx context.Context, step pawl.Step[any]) (any, error) {
            duration, _ := time.ParseDuration(fmt.Sprint(step.Input))
            return step.Input, workflowtest.Sleep(ctx, duration)
        })
    }
    box := workflowtest.New(t, worker)
    box.Baggage = "tenant=acme"
    return box, workflowtest.Start(box, f, "main", input)
}

func TestTheOtherExamples(t *testing.T) {
    expect := func(want string, values ...any) {
        if t.Helper(); fmt.Sprintln(values...) != want+"\\n" { t.Error(values...) }
    }
    _, quote := start(t, runQuote, "tea")
    expect("14 <nil>", fmt.Sprint(quote.Result()))
    _, basket := start(t, runBasket, []string{"a", "b"})
    expect("expired<nil>", fmt.Sprint(basket.Result()))
    _, fastest := start(t, runFastest, []string{"2s", "1s"})
    expect("1s<nil>", fmt.Sprint(fastest.Result()))

    _, audit := start(t, runAudit, None{})
    expect("acme: started by a client<nil>", fmt.Sprint(audit.Result()))
    _, withdrawal := start(t, runWithdrawal, 25)
    expect("low balance: add 15<nil>", fmt.Sprint(withdrawal.Result()))

    box, label := start(t, runLabel, "31s")
    box.Skip(time.Hour)
    expect("paused 3", label.Status(), len(box.Calls))

    box, mailing := start(t, runMailing, []string{"1m", "1m", "1m"})
    box.Skip(90 * time.Second)
    mailing.Signal(halt, None{})
    expect("halted<nil> 2", fmt.Sprint(mailing.Result()), len(box.Calls))

    box, invoice := start(t, runInvoice, "1")
    box.Skip(30 * 24 * time.Hour)
    box.Decide(box.Tasks[0], true)
    expect("written off<nil>", fmt.Sprint(invoice.Result()))
    expect(`30 "The report for sales is ready."`, len(box.Calls), box.Calls[0].Input)

    box, stay := start(t, runStay, 2)
    stay.Cancel()
    expect("guest.notify room.cancel payment.refund",
        box.Calls[2].Type, box.Calls[3].Type, box.Calls[4].Type)

    box, video := start(t, runVideo, "1s")
    video.Cancel()
    box.Skip(time.Minute)
    expect("cancelled machine.delete", video.Status(), box.Calls[1].Type)

    box, visits := start(t, runVisits, 0)
    for i := 0; i < 101; i++ { visits.Signal(visit, None{}) }
    expect("101", visits.State[int]())

    older := welcome
    older.Version = "1.0.0"
    workflowtest.Start(box, older, "old", "old")
    workflowtest.Start(box, welcome, "new", "new")
    expect(`"Welcome, new."`, box.Calls[0].Input)
}
'''


def blocks(language, page='guides/code.md'):
    text = pathlib.Path(ROOT, 'docs', page).read_text()
    return re.findall(rf'^```{language}\n(.*?)^```$', text, re.S | re.M)


def test_the_guide(test):
    test.cluster(1, worker_lease='60s').form()
    programs = Programs(test)
    environment = programs.environment | {
        'PATH': f'{os.path.abspath(test.options.build)}/bin:{os.environ["PATH"]}',
        'HOME': os.environ['HOME'], 'GOFLAGS': '-buildvcs=false', 'GOPROXY': 'off'}

    def run(script):
        words = ['sh', '-ec', f'cd "$0"; {script}', test.directory]
        program = test.spawn(f'command-{next(programs.numbers)}', words, environment)
        assert program.wait(600) == 0, program.log()
        return program.log()

    first, *others = (blocks('go') + blocks('go', 'reference/function-rules.md')
                      + blocks('go', 'reference/go-functions.md'))
    test.write('go.mod', MODULE)
    test.write('order.go', first)
    functions = re.findall(r'(\w+) += workflow\.Function\[', ''.join([first, *others]))
    others += [f'func init() {{ text, _ := {each}.Definition("default"); println(string(text)) }}'
               for each in functions]
    test.write('guide_test.go', GUIDE_TESTS + re.sub(r'(?m)^import .*', '', '\n'.join(others)))
    run('go build -o order')

    token = token_of(test, 'own', 'read,deploy,serve:order:*,serve:payment.*')
    test.spawn('worker', [test.path('order')], environment | {'PAWL_TOKEN': token})
    wait_until('the definition', lambda: 'version' in programs.get('definitions/order'))
    assert '"paid 20"' in run(blocks('sh')[0])
    printed = run('go test -v')
    assert printed.count('--- PASS') == 4
    check_accepted(test, printed, 4)
