package dev.pinfold.documents.lock;

import dev.pinfold.documents.lock.rules.Granule;
import dev.pinfold.documents.lock.rules.LockMode;
import org.jspecify.annotations.Nullable;

/// A lock that a transaction holds or is about to hold. It is linked into its granule's list of
/// holders and, once the transaction's thread has seen the grant, into the transaction's list. The
/// transaction reuses the object after the release.
///
/// All fields except the owner are guarded by the monitor of the granule's stripe. While the lock
/// is held, its transaction may read them without the monitor.
final class Hold {

  final LockOwner owner;
  @Nullable Granule granule;
  @Nullable LockedGranule locked;
  LockMode mode = LockMode.IS;
  @Nullable Hold before;
  @Nullable Hold after;

  Hold(LockOwner owner) {
    this.owner = owner;
  }

  LockedGranule locked() {
    LockedGranule held = locked;
    if (held == null) {
      throw new IllegalStateException("the lock is not held");
    }
    return held;
  }

  Granule granule() {
    Granule held = granule;
    if (held == null) {
      throw new IllegalStateException("the lock is not held");
    }
    return held;
  }
}
