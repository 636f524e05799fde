package dev.pinfold.agent.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.WorkItem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A bounded FIFO queue of undelivered acknowledgements that keeps only the latest for each CID.
/// Thread-safe, with a single consumer.
///
/// Losing an entry is harmless, because the server hands the work out again. New progress reports
/// are dropped when the queue is half full, and all new entries when it is full.
public final class Outbox {

  private final int capacity;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final LinkedHashMap<String, Acknowledgement> waiting = new LinkedHashMap<>();

  @GuardedBy("lock")
  private final LinkedHashMap<String, Acknowledgement> underway = new LinkedHashMap<>();

  public Outbox(int capacity) {
    this.capacity = capacity;
  }

  /// Adds an entry. Returns false if it was dropped because the queue is too full.
  public boolean add(Acknowledgement acknowledgement) {
    lock.lock();
    try {
      String cid = acknowledgement.cid();
      if (outdated(acknowledgement, waiting.get(cid))
          || outdated(acknowledgement, underway.get(cid))) {
        return true;
      }
      int bound = acknowledgement.state().ended() ? capacity : capacity / 2;
      if (!waiting.containsKey(cid) && waiting.size() >= bound) {
        return false;
      }
      waiting.put(cid, acknowledgement);
      changed.signalAll();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Returns whether the other entry supersedes this one: it has a later epoch, or the same epoch
  /// and a final state.
  private static boolean outdated(Acknowledgement one, @Nullable Acknowledgement other) {
    return other != null
        && (other.epoch() > one.epoch()
            || (other.epoch() == one.epoch() && other.state().ended() && !one.state().ended()));
  }

  /// Returns whether a final result for this item, or a later item of its CID, is undelivered.
  public boolean tellsEndOf(WorkItem item) {
    lock.lock();
    try {
      return ends(item, waiting.get(item.cid())) || ends(item, underway.get(item.cid()));
    } finally {
      lock.unlock();
    }
  }

  private static boolean ends(WorkItem item, @Nullable Acknowledgement other) {
    return other != null && other.state().ended() && other.epoch() >= item.epoch();
  }

  public boolean has(String cid) {
    lock.lock();
    try {
      return waiting.containsKey(cid) || underway.containsKey(cid);
    } finally {
      lock.unlock();
    }
  }

  /// Waits until there is something to send.
  public void awaitAny() throws InterruptedException {
    lock.lock();
    try {
      while (waiting.isEmpty()) {
        changed.await();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Takes the oldest entries. They count as unacknowledged until [#done()] or [#putBack()].
  public List<Acknowledgement> take(int max) {
    lock.lock();
    try {
      while (underway.size() < max && !waiting.isEmpty()) {
        Acknowledgement first = waiting.pollFirstEntry().getValue();
        underway.put(first.cid(), first);
      }
      return new ArrayList<>(underway.values());
    } finally {
      lock.unlock();
    }
  }

  /// Discards the taken entries after the server has received them.
  public void done() {
    lock.lock();
    try {
      underway.clear();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Returns the taken entries to the front of the queue, unless they have been superseded.
  public void putBack() {
    lock.lock();
    try {
      for (Acknowledgement each : underway.sequencedValues().reversed()) {
        if (!waiting.containsKey(each.cid())) {
          waiting.putFirst(each.cid(), each);
        }
      }
      waiting.replaceAll((_, each) -> each.hashed() ? each.delayed() : each);
      underway.clear();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  public int size() {
    lock.lock();
    try {
      return waiting.size() + underway.size();
    } finally {
      lock.unlock();
    }
  }

  /// Waits until the entries that are undelivered now have been delivered.
  public void awaitDelivery() throws InterruptedException {
    lock.lock();
    try {
      List<String> cids = new ArrayList<>(underway.keySet());
      cids.addAll(waiting.keySet());
      while (!cids.isEmpty()) {
        changed.await();
        cids.removeIf(cid -> !has(cid));
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits until all entries are delivered. Returns false on timeout.
  public boolean awaitEmpty(Duration time) throws InterruptedException {
    long nanos = time.toNanos();
    lock.lock();
    try {
      while (!waiting.isEmpty() || !underway.isEmpty()) {
        if (nanos <= 0) {
          return false;
        }
        nanos = changed.awaitNanos(nanos);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }
}
