package example.pawl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Additions that would keep a program for an earlier release from compiling. */
class ReleasedSourceTest {
  @Test
  void aSwitchOverTheWorkerStatesStaysExhaustive() {
    assertEquals(
        "[STARTING, SERVING, RECONNECTING, DRAINING, STOPPED, FAILED]",
        Arrays.toString(Worker.State.values()));
  }

  @Test
  void aSubclassInheritsNoFurtherInstanceMethods() {
    assertEquals(List.of("name"), instanceMethods(StepType.class));
    assertEquals(List.of("name", "version"), instanceMethods(Definition.class));
  }

  private static List<String> instanceMethods(Class<?> type) {
    return Arrays.stream(type.getDeclaredMethods())
        .filter(method -> (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0)
        .filter(method -> !Modifier.isStatic(method.getModifiers()))
        .map(Method::getName)
        .sorted()
        .toList();
  }
}
