package dev.pinfold.documents.lock.rules;

/// The lock modes of multiple granularity locking (Gray et al. 1976). An intention mode announces a
/// shared or exclusive lock on a descendant.
public enum LockMode {
  /// Intention shared: reads some descendants.
  IS,
  /// Intention exclusive: writes some descendants.
  IX,
  /// Shared: reads this and all below.
  S,
  /// Shared and intention exclusive: reads this and all below, writes some descendants.
  SIX,
  /// Update: reads this and will write it next. Like S to earlier requests, like X to later ones.
  /// Safe only if the write is the very next step of the transaction.
  U,
  /// Exclusive: writes this and all below.
  X;

  /// Rows: held; columns: requested; in the order of the constants.
  private static final boolean[][] COMPATIBLE = {
    {true, true, true, true, true, false},
    {true, true, false, false, false, false},
    {true, false, true, false, true, false},
    {true, false, false, false, false, false},
    {true, false, false, false, false, false},
    {false, false, false, false, false, false},
  };

  private static final LockMode[][] JOIN = {
    {IS, IX, S, SIX, U, X},
    {IX, IX, SIX, SIX, X, X},
    {S, SIX, S, SIX, U, X},
    {SIX, SIX, SIX, SIX, X, X},
    {U, X, U, X, U, X},
    {X, X, X, X, X, X},
  };

  private static final int[] DENYING = denying();

  private static int[] denying() {
    int[] bits = new int[COMPATIBLE.length];
    for (int held = 0; held < bits.length; held++) {
      for (int requested = 0; requested < bits.length; requested++) {
        if (!COMPATIBLE[held][requested]) {
          bits[requested] |= 1 << held;
        }
      }
    }
    return bits;
  }

  /// Returns whether `requested` is compatible with this mode when another transaction holds it.
  public boolean admits(LockMode requested) {
    return COMPATIBLE[ordinal()][requested.ordinal()];
  }

  /// The bit of this mode in a set of modes.
  public int bit() {
    return 1 << ordinal();
  }

  /// The set of held modes that are incompatible with this one.
  public int deniedBy() {
    return DENYING[ordinal()];
  }

  /// The weakest mode at least as strong as both: their least upper bound.
  public LockMode join(LockMode other) {
    return JOIN[ordinal()][other.ordinal()];
  }

  /// Returns whether this mode is at least as strong as `other`.
  public boolean covers(LockMode other) {
    return join(other) == this;
  }

  /// Returns whether this mode on an ancestor implies `other` on a descendant.
  public boolean coversBelow(LockMode other) {
    return switch (this) {
      case X -> true;
      case S, SIX, U -> other == IS || other == S;
      case IS, IX -> false;
    };
  }

  /// The intention mode for the ancestors.
  public LockMode intention() {
    return switch (this) {
      case IS, S -> IS;
      case IX, SIX, U, X -> IX;
    };
  }

  /// The mode of an escalated lock, which replaces this one and all locks below.
  public LockMode whole() {
    return switch (this) {
      case IS, S -> S;
      case IX, SIX, U, X -> X;
    };
  }
}
