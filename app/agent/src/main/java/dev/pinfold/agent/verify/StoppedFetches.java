package dev.pinfold.agent.verify;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// The recursive pins whose fetch was recently cancelled at a byte limit. Kubo can still complete
/// such a pin, so it is looked up again at doubling intervals.
///
/// Thread-safe.
public final class StoppedFetches {
  private static final int CIDS_MAX = 10_000;

  /// The last lookups must come after the minute in which the server ignores such a pin.
  private static final int ROUNDS_MAX = 128;

  /// The number of rounds since each cancellation, the oldest first.
  private final LinkedHashMap<String, Integer> rounds = new LinkedHashMap<>();

  public synchronized void add(String cid) {
    rounds.putLast(cid, 0);
    if (rounds.size() > CIDS_MAX) {
      rounds.pollFirstEntry();
    }
  }

  public synchronized void remove(String cid) {
    rounds.remove(cid);
  }

  /// Starts the next round, and returns the CIDs to look up in it.
  synchronized List<String> nextRound() {
    rounds.values().removeIf(round -> round == ROUNDS_MAX);
    rounds.replaceAll((_, round) -> round + 1);
    List<String> due = new ArrayList<>(rounds.keySet());
    due.removeIf(cid -> Integer.bitCount(rounds.getOrDefault(cid, 0)) != 1);
    return due;
  }
}
