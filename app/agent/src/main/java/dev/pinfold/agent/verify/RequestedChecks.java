package dev.pinfold.agent.verify;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// The pins whose check the server has requested. They are checked one at a time, because a
/// check reads all blocks and any owner can request it. Thread-safe.
final class RequestedChecks {

  private static final int WAITING_MAX = 10_000;

  /// @param deep whether to hash the blocks below the root
  record Check(String cid, boolean recursive, boolean deep) {}

  private final LinkedHashMap<String, Check> waiting = new LinkedHashMap<>();

  /// Queues checks. Returns false, and queues none, if too many are waiting.
  ///
  /// @param checks whether each CID must be pinned recursively
  /// @param hashed the CIDs whose check need not be deep
  synchronized boolean offer(Map<String, Boolean> checks, Set<String> hashed) {
    if (waiting.size() + checks.size() > WAITING_MAX) {
      return false;
    }
    checks.forEach(
        (cid, recursive) -> {
          Check earlier = waiting.get(cid);
          boolean deep = !hashed.contains(cid) || (earlier != null && earlier.deep());
          waiting.put(cid, new Check(cid, recursive, deep));
        });
    notifyAll();
    return true;
  }

  /// Discards a request that the server repeated while the check was running.
  synchronized void finished(Check done) {
    waiting.computeIfPresent(done.cid(), (_, next) -> next.deep() && !done.deep() ? next : null);
  }

  /// Waits for the oldest check, and removes it.
  synchronized Check take() throws InterruptedException {
    while (waiting.isEmpty()) {
      wait();
    }
    return waiting.pollFirstEntry().getValue();
  }
}
