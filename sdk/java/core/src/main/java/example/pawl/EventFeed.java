package example.pawl;

import example.pawl.internal.Caller;
import example.pawl.internal.Pacer;
import example.pawl.internal.Request;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the history events of all workflows in log order. It is not safe for concurrent use. */
public final class EventFeed {
  private final Caller caller;
  private final String types;
  private final @Nullable String definition;
  private final Deque<Api.FeedEvent> unread = new ArrayDeque<>();
  private @Nullable String pageStart;
  private @Nullable String pageEnd;
  private @Nullable String knownGap;
  private boolean hasStarted;

  EventFeed(Caller caller, @Nullable String after, String types, @Nullable String definition) {
    this.caller = caller;
    this.pageEnd = after;
    this.types = types;
    this.definition = definition;
  }

  /**
   * Returns the position to store after processing an event. Resuming may repeat events, but skips
   * none.
   */
  public @Nullable String cursor() {
    return unread.isEmpty() ? pageEnd : pageStart;
  }

  /**
   * Waits for the next event, and reconnects as needed. Call it again to continue after any error.
   *
   * @throws PawlException FEED_MISSING if unread events may have been deleted, and FEED_RESTORED if
   *     the cluster was restored from a backup
   */
  public Api.FeedEvent next() {
    Pacer pacer = new Pacer();
    while (unread.isEmpty()) {
      if (!fetch().hasMore() && unread.isEmpty()) {
        pacer.pause(Request.NO_LIMIT);
      }
    }
    return unread.remove();
  }

  private Api.FeedPage fetch() {
    Request request =
        new Request("events", "GET", "events", List.of("events", "next"))
            .query("after", pageEnd)
            .query("types", types)
            .query("definition", definition);
    if (hasStarted) { // The first page does not wait: a retry of the wait would move "now".
      request.waitUntil(Request.NO_LIMIT).persistent();
    }
    Api.FeedPage page = caller.call(request, Api.FeedPage.class);
    boolean isNewGap =
        pageEnd != null
            && page.missingUpToIndex() != null
            && !page.missingUpToIndex().equals(knownGap);
    unread.addAll(page.events());
    pageStart = pageEnd;
    pageEnd = page.next();
    knownGap = page.missingUpToIndex();
    hasStarted = true;
    if (page.restoredToIndex() != null) {
      throw new PawlException(
          "FEED_RESTORED",
          "the cluster was restored to log index " + page.restoredToIndex(),
          Outcome.NONE,
          false,
          null);
    }
    if (isNewGap) {
      throw new PawlException(
          "FEED_MISSING",
          "events up to log index " + knownGap + " may have been deleted",
          Outcome.NONE,
          false,
          null);
    }
    return page;
  }
}
