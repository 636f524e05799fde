package dev.pinfold.agent.verify;

import java.util.LinkedHashMap;
import java.util.Map;

/// The pins whose check the server has requested. They are checked one at a time, because a
/// check reads all blocks and any owner can request it. Thread-safe.
final class RequestedChecks {

  private static final int WAITING_MAX = 10_000;

  /// Whether each CID must be pinned recursively.
  private final LinkedHashMap<String, Boolean> waiting = new LinkedHashMap<>();

  /// Queues checks. Returns false, and queues none, if too many are waiting.
  synchronized boolean offer(Map<String, Boolean> checks) {
    if (waiting.size() + checks.size() > WAITING_MAX) {
      return false;
    }
    waiting.putAll(checks);
    notifyAll();
    return true;
  }

  /// Discards a request that the server repeated while the check was running.
  synchronized void finished(String cid) {
    waiting.remove(cid);
  }

  /// Waits for the oldest check, and removes it.
  synchronized Map.Entry<String, Boolean> take() throws InterruptedException {
    while (waiting.isEmpty()) {
      wait();
    }
    return waiting.pollFirstEntry();
  }
}
