package example.pawl.test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.Client;
import example.pawl.Definition;
import example.pawl.Handler;
import example.pawl.StartOptions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@PawlTest
class HelpersTest {
  private static final String DOCUMENT =
      "document: {dsl: '1.0.3', namespace: shop, name: %s, version: '1.0.0', "
          + "metadata: {pawl: {defaults: standard}}}\ndo: [a: %s]";

  @ParameterizedTest
  @ValueSource(strings = {"first", "second"})
  void eachTestHasItsOwnNamespace(String variant, TestNamespace namespace, Client client) {
    namespace.deploy(DOCUMENT.formatted("child", "{set: {variant: " + variant + "}}"));
    namespace.deploy(
        DOCUMENT.formatted(
            "parent", "{run: {workflow: {namespace: shop, name: child, version: '1.0.0'}}}"));
    assertEquals(
        Map.of("variant", variant),
        client.execute(
            Definition.untyped("parent"), Map.of(), new StartOptions().workflowId("same")));
  }

  /** HERE marks a namespace that moves. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        """
        # document: {namespace: shop} 😀
        document: {tags: {namespace: shop}, namespace: &own 'HERE'}
        do:
          - a: {run: {workflow: {input: {namespace: shop}, namespace: HERE}}}
          - b: {run: {workflow: {namespace: *own}}}
          - c: {run: {workflow: {namespace: elsewhere}}}
        """,
        "{\n\t\"document\": {\"namespace\": \"HERE\"}}",
        "document:\r\n  namespace: HERE\r\n",
        "",
        "do: ["
      })
  void aMoveChangesOnlyTheNamespace(String text) {
    assertEquals(
        text.replace("HERE", "test-1"), Definitions.move(text.replace("HERE", "shop"), "test-1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/no/such/pawl", "false"})
  void aClusterThatDoesNotStartIsAnError(String program) {
    String message =
        assertThrows(IllegalStateException.class, () -> DevCluster.start(program)).getMessage();
    assertTrue(
        message.contains(program.startsWith("/") ? "add pawl to PATH" : "did not start"), message);
  }

  @Test
  void onlyTheVariablesForTestsSelectARunningCluster() {
    DevCluster running = DevCluster.shared();
    var both = Map.of("PAWL_TEST_URL", running.url(), "PAWL_TEST_TOKEN", running.token());
    assertEquals(running, DevCluster.select(both, "false"));
    for (String variable : List.of("PAWL_URL", "PAWL_TEST_URL")) {
      var others = Map.of(variable, running.url(), "PAWL_TOKEN", running.token());
      assertThrows(IllegalStateException.class, () -> DevCluster.select(others, "false"));
    }
  }

  @Test
  void aTestStepRecordsWhatTheHandlerReports() throws Exception {
    Handler<Integer, Integer> handler =
        (input, step) -> {
          int row = step.checkpoint(Integer.class).orElseThrow() + input;
          step.progress(row);
          step.save(row + 1);
          step.log("one");
          step.detach();
          return step.attempt();
        };
    TestStep step = new TestStep().withCheckpoint(3).withAttempt(2);
    assertEquals(2, handler.handle(4, step));
    assertEquals(
        List.of(7, 8, "one\n", true),
        List.of(step.lastProgress(), step.lastSaved(), step.logged(), step.isDetached()));
  }
}
