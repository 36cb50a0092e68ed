import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A JUnit extension that writes the log of cases which results.py reads. */
public final class CaseLog implements BeforeEachCallback, AfterEachCallback {
  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    log("=== RUN", context);
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    log(context.getExecutionException().isEmpty() ? "--- PASS:" : "--- FAIL:", context);
  }

  private static void log(String event, ExtensionContext context) throws IOException {
    String owner = context.getRequiredTestClass().getSimpleName();
    String line = "%s %s::%s%n".formatted(event, owner, context.getRequiredTestMethod().getName());
    Files.writeString(Path.of(System.getenv("SUITE_LOG")), line, APPEND);
  }
}
