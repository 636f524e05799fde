/// The lock table: granted locks, wait queues, and waiting threads. Locks are intention locks on a
/// hierarchy of granules; conflicts are resolved by wound-wait.
///
/// The `rules` package decides what to lock, and explains why the protocol is deadlock-free.
@NullMarked
package dev.pinfold.documents.lock;

import org.jspecify.annotations.NullMarked;
