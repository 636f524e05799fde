package dev.pinfold.mongo;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/// The open connections and their limits.
///
/// Safe for use by many threads.
final class Connections {
  static final int CONNECTIONS_MAX = 1_000;

  private final Map<Client, Thread> open = new HashMap<>();

  private final Map<Client, String> users = new HashMap<>();
  private final Map<String, Integer> counts = new HashMap<>();

  synchronized int size() {
    return open.size();
  }

  synchronized Map<Client, Thread> all() {
    return Map.copyOf(open);
  }

  /// Adds a connection. At the limit it first closes the unauthenticated connection that has been
  /// idle longest. Returns false if there is none.
  synchronized boolean add(Client client, Thread thread) {
    if (open.size() >= CONNECTIONS_MAX) {
      Client idle =
          open.keySet().stream()
              .filter(Client::isAnonymous)
              .max(Comparator.comparingLong(Client::idleNanos))
              .orElse(null);
      if (idle == null) {
        return false;
      }
      idle.cut();
      remove(idle);
    }
    open.put(client, thread);
    return true;
  }

  /// Counts a connection for a user, who may have at most three quarters of the connections that
  /// other users leave free. Returns false if the user has too many.
  synchronized boolean assign(Client client, String user) {
    unassign(client);
    if (!open.containsKey(client)
        || counts.getOrDefault(user, 0) >= 3 * (CONNECTIONS_MAX - users.size())) {
      return false;
    }
    users.put(client, user);
    counts.merge(user, 1, Integer::sum);
    return true;
  }

  private void unassign(Client client) {
    String user = users.remove(client);
    if (user != null) {
      counts.computeIfPresent(user, (_, count) -> count == 1 ? null : count - 1);
    }
  }

  synchronized void remove(Client client) {
    unassign(client);
    open.remove(client);
  }
}
