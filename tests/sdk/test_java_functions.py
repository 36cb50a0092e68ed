"""The Java tabs of the guide to functions compile, and do what the guide says."""
import os
import pathlib
import re

import pytest

from cluster import ROOT, wait_until
from code_programs import Programs
from gateway import token_of
from printed_definitions import check_accepted

QUICK_START = ('-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC')
JUNIT = ('junit/jupiter/junit-jupiter-api/5.*/*.jar', 'opentest4j/opentest4j/*/*.jar',
         'junit/platform/junit-platform-commons/1.*/*.jar')
# The guide's own tests, and what it says about its other examples.
CHECKS = '''
static class Checks {
  static Sandbox box;

  @SuppressWarnings("unchecked")
  static <I> SandboxWorkflow<Object> start(WorkflowFunction.Body<I, Object> body, I input) {
    var function = new WorkflowFunction<Object, Object>(
        "example", "1.0.0", (ctx, value) -> body.run(ctx, (I) value)) {};
    box = new Sandbox().register(function, ORDER).handle(PRICE, (item, step) -> 9 * item.count());
    for (var type : List.of(CHARGE, RESERVE, BOOK, NOTIFY, CREATE, RENDER, DELETE)) {
      box.handle(type, (value, step) -> null);
    }
    for (var type : List.of(PRINT_LABEL, SEND_MAIL)) {
      box.handle(type, (value, step) -> {
        Sandbox.sleep(Duration.ofMinutes(step.attempt() == 1 ? 60 : 0));
        return null;
      });
    }
    box.handle(WRITE_AUDIT, Orders::writeAudit).handle(DEBIT, Orders::debit);
    box.handle(ASK, (carrier, step) -> carrier);
    return box.start(function, input, "example", Map.of("tenant", "acme"));
  }

  static String types() {
    return String.join(" ", box.calls().stream().map(Sandbox.StepCall::type).toList());
  }

  public static void main(String[] args) throws IllegalAccessException {
    for (var field : Orders.class.getDeclaredFields()) {
      if (field.get(null) instanceof WorkflowFunction<?, ?> function) {
        System.out.println(function.definition("default"));
      }
    }

    new Orders().anOrderExpires();
    new Orders().aLowBidIsRejected();
    new Orders().theOpenRunsReplay();

    assertEquals(18, start(Orders::quote, "tea").result());
    assertEquals("expired", start(Orders::basket, List.of("a", "b")).result());
    assertEquals("air", start(Orders::fastest, List.of("air", "ship")).result());
    start(Orders::video, "m").result();
    assertEquals("machine.create machine.render machine.delete", types());
    start(Orders::stay, 2).cancel();
    assertEquals("payment.charge room.book guest.notify room.cancel payment.refund", types());

    start(Orders::label, "a").result();
    assertEquals("label.print label.print", types());
    assertEquals("acme: started by a client", start(Orders::audit, (Void) null).result());
    assertEquals("low balance: add 5", start(Orders::withdrawal, 15).result());

    var mailing = start(Orders::mailing, List.of("a", "b"));
    box.skip(Duration.ofMinutes(1));
    mailing.signal(HALT);
    assertEquals(List.of("halted", "mail.send"), List.of(mailing.result(), types()));

    var run = start(Orders::invoice, "1");
    box.publish(PAID.with(5).subject("1"));
    assertEquals("received 5", run.result());
    run = start(Orders::invoice, "2");
    box.skip(Duration.ofDays(30));
    box.decide(true);
    assertEquals("written off", run.result());

    run = start(Orders::visits, 0);
    Collections.nCopies(101, VISIT).forEach(run::signal);
    assertEquals(101, run.state(Integer.class));

    box.register(REPORT, WELCOME).start(new Definition<String, Void>("welcome", "1.0.0") {}, "old");
    box.workflow(WELCOME, "new").signalWithStart(WELCOME, "new", APPROVED.with(null));
    box.skip(Duration.ofDays(1));
    assertEquals(List.of("Welcome, new.", "The report for sales is ready."),
        box.calls().stream().map(Sandbox.StepCall::input).toList());
  }
}
'''


def blocks(language):
    page = ''.join(pathlib.Path(ROOT, 'docs', name).read_text()
                   for name in ('guides/code.md', 'reference/function-rules.md'))
    return re.findall(rf'^```{language}\n(.*?)^```$', page, re.S | re.M)


def source():
    """The later blocks are members of the class in the first one."""
    first, *members = blocks('java')
    lines = ''.join([first.removesuffix('}\n'), *members, CHECKS, '}']).splitlines()
    return '\n'.join(sorted(lines, key=lambda line: not line.startswith('import ')))


@pytest.mark.slow
def test_the_guide(test):
    node = test.cluster(1, worker_lease='60s').form().nodes[0]
    programs = Programs(test)
    libraries = pathlib.Path.home() / '.m2/repository/org'
    class_path = [test.directory, f'{ROOT}/tests/sdk/drivers/java/target/dependency/*',
                  f'{ROOT}/sdk/java/test/target/classes',
                  *(max(libraries.glob(pattern)) for pattern in JUNIT)]
    added = {'CLASSPATH': ':'.join(map(str, class_path)),
             'JAVA_TOOL_OPTIONS': ' '.join(QUICK_START),
             'PATH': f'{test.options.build}/bin:{os.environ["PATH"]}'}

    def run(environment, *words):
        program = test.spawn(words[0], words, environment | added)
        assert program.wait(300) == 0, program.log()
        return program.log()

    run(test.environment, 'javac', '-proc:none', test.write('Orders.java', source()))
    token = token_of(test, 'own', 'read,deploy,serve:order:*,serve:payment.*')

    # A worker that starts during an outage deploys its function afterwards.
    node.kill()
    worker = test.spawn('worker', ['java', 'Orders'],
                        programs.environment | added | {'PAWL_TOKEN': token})
    wait_until('a failed deployment', lambda: 'cannot deploy' in worker.log(), 300)
    node.start()
    wait_until('the definition', lambda: 'version' in programs.get('definitions/order'))
    assert '"paid 20"' in run(test.environment, 'sh', '-ec', blocks('sh')[0])

    programs.post('workflows', definition='order', workflowId='open', input=5)
    wait_until('the timer', lambda: 'wait-started' in str(programs.history('open')))
    check_accepted(test, run(programs.environment, 'java', 'Orders$Checks'), 4)
