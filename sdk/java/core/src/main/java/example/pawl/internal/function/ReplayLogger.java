package example.pawl.internal.function;

import java.lang.System.Logger.Level;
import java.text.MessageFormat;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/** Prefixes each line with the workflow, and is silent in replays. */
public record ReplayLogger(Program program) implements System.Logger {
  private static final System.Logger TARGET = System.getLogger("example.pawl.function");

  @Override
  public String getName() {
    return TARGET.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return !program.isSilent() && TARGET.isLoggable(level);
  }

  @Override
  public void log(
      Level level,
      @Nullable ResourceBundle bundle,
      @Nullable String message,
      @Nullable Throwable thrown) {
    if (isLoggable(level)) {
      TARGET.log(level, program.logPrefix() + localised(bundle, message), thrown);
    }
  }

  @Override
  public void log(
      Level level,
      @Nullable ResourceBundle bundle,
      @Nullable String format,
      Object @Nullable ... values) {
    if (isLoggable(level)) {
      String text = localised(bundle, format);
      TARGET.log(
          level,
          program.logPrefix()
              + (values == null || values.length == 0 ? text : MessageFormat.format(text, values)));
    }
  }

  private static String localised(@Nullable ResourceBundle bundle, @Nullable String message) {
    String key = String.valueOf(message);
    return bundle != null && bundle.containsKey(key) ? bundle.getString(key) : key;
  }
}
