package dev.pinfold.replication.link;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// The addresses of recent callers that belong to another cluster.
///
/// Safe for use by many threads.
public final class ForeignCallers {

  private static final Duration KEPT = Duration.ofSeconds(10);
  private static final int CALLERS_MAX = 64;

  /// The monotonic time of the last call, by address.
  private final Map<String, Long> calls = new HashMap<>();

  /// Records the caller of an incoming link, if it belongs to another cluster.
  public void note(Link link) {
    String address = link.foreignCaller();
    if (address != null) {
      note(address);
    }
  }

  private synchronized void note(String address) {
    if (calls.containsKey(address) || addresses().size() < CALLERS_MAX) {
      calls.put(address, System.nanoTime());
    }
  }

  public synchronized Set<String> addresses() {
    calls.values().removeIf(at -> System.nanoTime() - at > KEPT.toNanos());
    return Set.copyOf(calls.keySet());
  }
}
