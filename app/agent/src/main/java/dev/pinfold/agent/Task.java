package dev.pinfold.agent;

import dev.pinfold.agent.protocol.WorkItem;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The agent's work on one CID. Guarded by the lock of the [WorkTable].
final class Task {

  /// The item that is running or waiting. It changes only while the task is not in a [Lane] queue.
  WorkItem item;

  /// An item of a later epoch that arrived while this one was running.
  @Nullable WorkItem next;

  Stage stage;

  /// Null while the task is waiting.
  @Nullable Run run;

  /// Arrival order.
  final long sequence;

  /// How often the daemon went down while the item was running.
  int outages;

  /// When the latest item arrived.
  long offeredNanos;

  /// Whether to hash all blocks before a pin is acknowledged. It is read without the lock.
  volatile boolean check;

  /// How often the item has entered [Stage#RESTORE]. It is used without the lock.
  final AtomicInteger restores = new AtomicInteger();

  /// Whether the content backup has provided blocks. It is used without the lock.
  volatile boolean restored;

  /// Whether the content backup could not be read. It is used without the lock.
  volatile boolean restoreFailed;

  /// The size of a root block that was pinned for the item of an epoch.
  record Root(long epoch, long bytes) {}

  /// Null until [RootPinner] has pinned the root. It is used without the lock.
  volatile @Nullable Root root;

  Task(WorkItem item, long sequence) {
    this.item = item;
    this.stage = Stage.first(item);
    this.sequence = sequence;
  }

  WorkItem latest() {
    return next == null ? item : next;
  }
}
