package dev.pinfold.agent.verify;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// A Bloom filter of the pins in the daemon's last complete list, and of those that the agent has
/// made since. It lacks the pins that others have made since that list.
///
/// Thread-safe, with one list at a time.
public final class PinFilter {

  /// 1 MiB. With a million pins, one in nine other CIDs is a false positive.
  private static final int BITS_LOG2 = 23;

  /// Null while any CID may be pinned.
  private @Nullable BitSet current;

  /// The filter of the list in progress.
  private @Nullable BitSet next;

  synchronized void beginList() {
    next = new BitSet(1 << BITS_LOG2);
  }

  synchronized void endList(boolean complete) {
    current = complete ? next : null;
    next = null;
  }

  /// Adds a CID after it was pinned. An earlier call could be missed by a concurrent list.
  public synchronized void add(String cid) {
    if (current != null) {
      current.set(bit(cid));
    }
    if (next != null) {
      next.set(bit(cid));
    }
  }

  public synchronized boolean mayContain(String cid) {
    return current == null || current.get(bit(cid));
  }

  /// Makes every CID match until a new list is complete.
  public synchronized void invalidate() {
    current = null;
    next = null;
  }

  private static int bit(String cid) {
    return (cid.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - BITS_LOG2);
  }
}
