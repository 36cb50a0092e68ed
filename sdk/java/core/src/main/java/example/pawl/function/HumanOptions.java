package example.pawl.function;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The assignees and the data of one human task. Each method returns a changed copy. */
public final class HumanOptions {
  private final Map<String, List<String>> people;
  private final boolean exceptsStarter;
  private final @Nullable Object shown;

  public HumanOptions() {
    this(Map.of(), false, null);
  }

  private HumanOptions(
      Map<String, List<String>> people, boolean exceptsStarter, @Nullable Object shown) {
    this.people = people;
    this.exceptsStarter = exceptsStarter;
    this.shown = shown;
  }

  private HumanOptions adding(String member, String... names) {
    Map<String, List<String>> all = new TreeMap<>(people);
    all.merge(
        member,
        List.of(names),
        (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
    return new HumanOptions(all, exceptsStarter, shown);
  }

  /** Adds users who can decide. */
  public HumanOptions users(String... names) {
    return adding("users", names);
  }

  /** Adds groups whose members can decide. */
  public HumanOptions groups(String... names) {
    return adding("groups", names);
  }

  /** Adds users who cannot decide. */
  public HumanOptions exceptUsers(String... names) {
    return adding("except", names);
  }

  /** Excludes the user who has started the run. */
  public HumanOptions exceptStarter() {
    return new HumanOptions(people, true, shown);
  }

  /** Sets the data that the task shows. */
  public HumanOptions show(@Nullable Object value) {
    return new HumanOptions(people, exceptsStarter, value);
  }

  Map<String, Object> arguments(String title, String starter) {
    Map<String, Object> arguments =
        new TreeMap<>(exceptsStarter && !starter.isEmpty() ? exceptUsers(starter).people : people);
    arguments.put("title", title);
    if (shown != null) {
      arguments.put("show", shown);
    }
    return arguments;
  }
}
