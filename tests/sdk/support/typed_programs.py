"""Programs that serve two typed steps, which return their input, and execute typed definitions.

Each line of standard input is a definition's name and its input. Each line of standard output is
the workflow's output, or an error as a JSON string.
"""

PYTHON = """import json, sys
from typing import Any
import pawl, money
worker = pawl.Worker()
def echo(step: pawl.Step[Any]) -> Any:
    return step.input
worker.step(money.RECORD_STEP)(echo)
worker.step(money.MAP_STEP)(echo)
with worker, pawl.Client() as client:
    for line in sys.stdin:
        name, value = line.split(" ", 1)
        try:
            print(json.dumps(client.execute(getattr(money, name.upper()), json.loads(value))))
        except (pawl.PawlError, ValueError) as error:
            print(json.dumps(str(error)))
"""

TYPESCRIPT = r"""import { readFileSync } from 'node:fs';
import { Client, type Definition, Worker } from 'pawl-sdk';
import * as money from './money.js';
const worker = new Worker(), client = new Client();
worker.step(money.RECORD_STEP, ({ input }) => input);
worker.step(money.MAP_STEP, ({ input }) => input);
const running = worker.run();
const all: Record<string, Definition<unknown, unknown>> =
  { record: money.RECORD, map: money.MAP, payment: money.PAYMENT, totals: money.TOTALS };
for (const [, name, value] of readFileSync(0, 'utf8').matchAll(/(\w+) (.*)/g)) {
  const options = { input: JSON.parse(value) };
  const output = name === 'totals' ? (await client.start(all[name], options)).result()
    : client.execute(all[name], options);
  console.log(JSON.stringify(await output.catch(String)));
}
await worker.stop();
await running;
"""

GO = """package main
import ("bufio"; "context"; "encoding/json"; "os"; "strings")
import ("pawl.example/pawl"; "pawl.example/pawl/api")
func echo[T any](_ context.Context, step pawl.Step[T]) (T, error) { return step.Input, nil }
func execute[T any](c *pawl.Client, d pawl.Definition[json.RawMessage, T], line string) {
    if name, value, _ := strings.Cut(line, " "); name == d.Name {
        var output any
        output, err := d.Execute(context.Background(), c, []byte(value), api.StartRequest{})
        if err != nil { output = err.Error() }
        json.NewEncoder(os.Stdout).Encode(output)
    }
}
func main() {
    worker := pawl.NewWorker(pawl.WorkerOptions{})
    RecordStep.Handle(worker, echo[Pay])
    MapStep.Handle(worker, echo[map[string]int64])
    go func() { panic(worker.Run(context.Background())) }()
    client, _ := pawl.NewClient(pawl.ClientOptions{})
    for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
        execute(client, RecordDefinition, lines.Text())
        execute(client, MapDefinition, lines.Text())
        execute(client, PaymentDefinition, lines.Text())
        execute(client, TotalsDefinition, lines.Text())
    }
}
"""

# It answers three times: with the default codec, and with a lenient mapper in both formats.
JAVA = r"""package example.pawl.spring;
import tools.jackson.databind.*;
import tools.jackson.databind.json.JsonMapper;
import example.pawl.*;
import java.util.*;
class Main {
  static final Money.Pay WITHOUT_VARIANTS = new Money.Pay(1, null, 1, null, null, null);

  public static void main(String[] words) throws Exception {
    var json = JsonMapper.builder()
        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();
    var lenient = JsonMapper.builderWithJackson2Defaults()
        .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES).build();
    Map<String, Definition<Object, ?>> all = Map.of(
        "record", Money.RECORD, "map", Money.MAP, "payment", Money.PAYMENT, "totals", Money.TOTALS);
    String[] lines = new String(System.in.readAllBytes()).split("\n");
    for (JsonCodec codec : List.of(Connection.fromEnvironment().codec(),
        new JacksonCodec(lenient),
        new JacksonCodec(JacksonCodec.useJackson2Formats(lenient.rebuild()).build()))) {
      Connection connection = Connection.builder().codec(codec).build();
      try (Worker worker = Worker.builder().connection(connection).build();
          Client client = new Client(connection)) {
        worker.handle(Money.RECORD_STEP, (input, step) -> input);
        worker.handle(Money.MAP_STEP, (input, step) -> input).start();
        for (String line : lines) {
          String[] parts = line.split(" ", 2);
          Object output;
          try {
            output = client.execute(all.get(parts[0]), json.readValue(parts[1], Object.class));
          } catch (PawlException e) {
            output = e.getMessage();
          }
          System.out.println(new String(codec.write(output)));
        }
      }
    }
  }
}
"""

# The file of each program, its text, and the options of `pawl def types`.
PROGRAMS = {
    'python': ('main.py', PYTHON, ['--out=money.py']),
    'ts': ('main.ts', TYPESCRIPT, ['--out=money.ts']),
    'go': ('main.go', GO, ['--out=money.go']),
    'java': ('Main.java', JAVA, ['--out=Money.java', '--package=example.pawl.spring']),
}
