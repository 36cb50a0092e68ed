package example.pawl.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * The calls in flight of all clients that may share a request. An instance exists only while it has
 * calls, so that a process retains no token and no SSLContext here.
 */
final class Traffic {
  /** The calls of clients in flight before further ones are combined. */
  private static final int SINGLE_CALLS_MAX = 8;

  /** With up to two processors, HttpClient.sendAsync would start a thread for each response. */
  private static final Executor SENDERS =
      Executors.newCachedThreadPool(task -> Service.thread("pawl-calls", task));

  /** Its lock also guards the count of each instance. */
  private static final Map<Key, Traffic> ALL = new HashMap<>();

  record Key(Gateway.Route route, String authorization) {}

  /** The calls of a group agree in all of this. The namespace is null if it may differ. */
  record Destination(
      Lane.Kind kind, boolean isDelayed, @Nullable String namespace, Map<String, String> headers) {}

  private final Key key;
  private final Map<Destination, CallGroup> open = new HashMap<>();
  private int calls;

  private Traffic(Key key) {
    this.key = key;
  }

  /** Counts a call until {@link #leave}. */
  static Traffic enter(Key key) {
    synchronized (ALL) {
      Traffic traffic = ALL.computeIfAbsent(key, Traffic::new);
      traffic.calls++;
      return traffic;
    }
  }

  void leave() {
    synchronized (ALL) {
      if (--calls == 0) {
        ALL.remove(key);
      }
    }
  }

  boolean isWorthCombining() {
    synchronized (ALL) {
      return calls > SINGLE_CALLS_MAX;
    }
  }

  /** Adds a call to a group. A new group is sent after the delay, on this call's connections. */
  synchronized CallGroup.Member join(Destination to, long delayMs, CallGroup.Item item) {
    CallGroup group = open.get(to);
    if (group == null || group.isFull()) {
      CallGroup opened = new CallGroup(item.lane().gateway);
      SENDERS.execute(() -> send(to, delayMs, opened));
      open.put(to, opened);
      group = opened;
    }
    return group.add(item);
  }

  private void send(Destination to, long delayMs, CallGroup group) {
    Pacer.sleep(delayMs);
    synchronized (this) {
      open.remove(to, group);
    }

    group.send(to.headers);
  }
}
