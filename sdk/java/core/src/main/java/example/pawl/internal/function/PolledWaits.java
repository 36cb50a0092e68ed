package example.pawl.internal.function;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the waits for one type of message that a loop has checked once, and then dropped.
 *
 * <p>In {@code while (!ctx.next(STOP).isDone())}, the first wait takes the signal, and the later
 * ones never see it. Histories depend on which wait gets a message, so this class only observes. A
 * wait is polled while its last use is an isDone that returned false, and superseded once a newer
 * wait has started. Any further use shows that the function still has the future.
 */
final class PolledWaits<W> {
  private final Set<W> polled = new LinkedHashSet<>();
  private final Set<W> superseded = new LinkedHashSet<>();

  void notePoll(W wait) {
    assert !superseded.contains(wait);
    polled.add(wait);
  }

  void noteUse(W wait) {
    polled.remove(wait);
    superseded.remove(wait);
  }

  /** Records the start of a newer wait, and returns the waits that it supersedes. */
  List<W> supersede() {
    List<W> waits = List.copyOf(polled);
    superseded.addAll(waits);
    polled.clear();
    return waits;
  }

  boolean isSuperseded(W wait) {
    return superseded.contains(wait);
  }

  List<W> removeAll() {
    supersede();
    List<W> waits = List.copyOf(superseded);
    superseded.clear();
    return waits;
  }
}
