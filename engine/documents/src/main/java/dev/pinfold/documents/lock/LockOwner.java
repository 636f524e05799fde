package dev.pinfold.documents.lock;

import dev.pinfold.documents.lock.rules.Granule;
import dev.pinfold.documents.lock.rules.LockMode;
import dev.pinfold.documents.lock.rules.LockSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A transaction's identity in the lock table, with the locks that it holds. It is kept across the
/// transaction's attempts. An owner that holds no locks may be reused for another transaction.
///
/// Used by one thread at a time. Other threads may only read [#age], [#label] and [#isWounded]; the
/// first two do not change while locks are held.
public final class LockOwner implements LockSet {

  /// Maximum number of holds kept for reuse.
  private static final int KEPT_MAX = 256;

  private static final int KEPT_MIN = 12;

  private long age;
  private String label;

  /// The first `size` are held, in the order of their granules; the rest are spare.
  private @Nullable Hold[] holds = new Hold[KEPT_MIN];

  private int size;

  /// Atomic, as two owners under the monitors of different stripes may wound it at the same time.
  private final AtomicBoolean wounded = new AtomicBoolean();

  private volatile @Nullable Thread waiting;
  private volatile boolean prepared;
  private boolean holdsLater;

  /// @param age the transaction's timestamp, kept over its attempts: a smaller one is older; unique
  ///     among the owners that use one table at one time
  /// @param label what it does, for display
  public LockOwner(long age, String label) {
    this.age = age;
    this.label = label;
  }

  /// Reuses this for another transaction.
  ///
  /// @throws IllegalStateException if it holds a lock
  public LockOwner begin(long age, String label) {
    if (size > 0) {
      throw new IllegalStateException("the lock owner still holds " + size + " locks");
    }
    this.age = age;
    this.label = label;
    return this;
  }

  public long age() {
    return age;
  }

  public String label() {
    return label;
  }

  /// Returns whether an older transaction has wounded it: it must abort at its next wait or lock.
  public boolean isWounded() {
    return wounded.get() && !prepared;
  }

  /// Says whether its transaction holds locks in a table that comes later in the order of all: each
  /// request here is out of order then.
  public void holdsLater(boolean holds) {
    holdsLater = holds;
  }

  /// Says that it has promised to commit: no wound stops it any more.
  public void prepare() {
    prepared = true;
  }

  /// Wounds it. Called while it holds a granule or waits for it, under the monitor of that
  /// granule's stripe, so the wound concerns this attempt; or by who ends a transaction from
  /// outside.
  ///
  /// @return false if it was wounded already
  public boolean wound() {
    if (!wounded.compareAndSet(false, true)) {
      return false;
    }
    Thread thread = waiting;
    if (thread != null) {
      LockSupport.unpark(thread);
    }
    return true;
  }

  /// Sets the thread to wake when this is wounded. Before it parks, the thread checks [#isWounded].
  void waiting(@Nullable Thread thread) {
    waiting = thread;
  }

  // ---- what it holds

  @Override
  public int size() {
    return size;
  }

  @Override
  public Granule granule(int at) {
    return hold(at).granule();
  }

  @Override
  public LockMode mode(int at) {
    return hold(at).mode;
  }

  Hold hold(int at) {
    Hold hold = holds[at];
    if (hold == null) {
      throw new IllegalStateException("the lock is not held");
    }
    return hold;
  }

  /// Its lock on a granule, or null.
  @Nullable Hold hold(Granule granule) {
    int at = floor(granule);
    return at >= 0 && granule(at).equals(granule) ? hold(at) : null;
  }

  /// Returns whether a granule is greater than all that are held.
  boolean isInOrder(Granule granule) {
    return !holdsLater && (size == 0 || granule.compareTo(granule(size - 1)) > 0);
  }

  /// The next spare hold, to be linked into a granule's holders and then passed to [#add]; one at a
  /// time.
  Hold spare() {
    if (size == holds.length) {
      @Nullable Hold[] more = new Hold[size * 2];
      System.arraycopy(holds, 0, more, 0, size);
      holds = more;
    }
    Hold spare = holds[size];
    if (spare == null) {
      spare = new Hold(this);
      holds[size] = spare;
    }
    return spare;
  }

  /// Adds the spare hold, once it is linked.
  void add(Hold spare, boolean inOrder) {
    if (!inOrder) {
      int at = floor(spare.granule()) + 1;
      System.arraycopy(holds, at, holds, at + 1, size - at);
      holds[at] = spare;
    }
    size++;
  }

  /// Resets it after the release of all locks; heals the wound.
  void released() {
    size = 0;
    if (holds.length > KEPT_MAX) {
      holds = new Hold[KEPT_MIN];
    }
    wounded.set(false);
  }

  @Override
  public String toString() {
    return "transaction " + age + " (" + label + ")";
  }
}
