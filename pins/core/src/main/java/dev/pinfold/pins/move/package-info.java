/// Online migration of all pins from one store to another.
///
/// ```
/// COPYING → CATCHING_UP → VERIFYING → READY → (switch) → SOAKING → (finalise) → FINALISED
///    └────────────── abort ────────────┘            └── (back) → the other way round, READY
/// ```
///
/// 1. The move records the source's last change number and copies every pin: by a bulk load if
///    the target is empty and offers one.
/// 2. It follows the change feed and copies every changed pin again.
/// 3. It compares every pin in both stores.
/// 4. The switch compares the registry records and the usage. It then blocks writes, waits for the
///    follower to reach the end of the feed, copies the operations and what has changed since the
///    comparison, records the new active store, and unblocks writes.
/// 5. The follower then replicates in the opposite direction, so switching back loses nothing.
///
/// A crash loses nothing, because every step is idempotent and its progress is recorded in the
/// source store.
@NullMarked
package dev.pinfold.pins.move;

import org.jspecify.annotations.NullMarked;
