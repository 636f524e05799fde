package dev.pinfold.cql.pins;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// Local locks on slots, which keep this node's threads from contending for one partition. A
/// rejected conditional write costs as much as a successful one. They also keep two changes of one
/// pin out of the same round.
///
/// Locks are acquired in ascending order.
final class SlotLocks {

  /// One for each slot in use. With shared ones any two batches of an import would meet.
  private final LoadingCache<Integer, ReentrantLock> bySlot =
      Caffeine.newBuilder().weakValues().executor(Runnable::run).build(_ -> new ReentrantLock());

  /// Locks in use. Closed by the thread that took them.
  interface Held extends AutoCloseable {
    @Override
    void close();
  }

  Held lock(Collection<Integer> slots) {
    List<ReentrantLock> locks = slots.stream().sorted().distinct().map(bySlot::get).toList();
    locks.forEach(ReentrantLock::lock);
    return () -> locks.reversed().forEach(ReentrantLock::unlock);
  }
}
