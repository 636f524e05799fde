package dev.pinfold.pins.service;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Wakes agents that wait for work of their peer; work of one peer wakes nobody else.
///
/// Safe for use by many threads.
final class Arrivals {

  private final ReentrantLock lock = new ReentrantLock();
  private final Map<String, Arrival> peers = new HashMap<>();
  private boolean ended;

  /// Arrivals of work for one peer. Guarded by the lock.
  private static final class Arrival {
    private long count;
    private final Condition arrived;

    Arrival(Condition arrived) {
      this.arrived = arrived;
    }
  }

  private Arrival of(String peer) {
    return peers.computeIfAbsent(peer, _ -> new Arrival(lock.newCondition()));
  }

  /// Number of arrivals of work for the peer.
  long count(String peer) {
    lock.lock();
    try {
      return of(peer).count;
    } finally {
      lock.unlock();
    }
  }

  /// Notes that work has arrived for these peers.
  void arrive(Iterable<String> woken) {
    lock.lock();
    try {
      for (String peer : woken) {
        Arrival arrival = of(peer);
        arrival.count++;
        arrival.arrived.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Notes that work may have arrived for any peer.
  void arriveForAll() {
    lock.lock();
    try {
      arrive(peers.keySet());
    } finally {
      lock.unlock();
    }
  }

  /// Ends all waits, also later ones.
  void end() {
    lock.lock();
    try {
      ended = true;
      peers.values().forEach(arrival -> arrival.arrived.signalAll());
    } finally {
      lock.unlock();
    }
  }

  boolean ended() {
    lock.lock();
    try {
      return ended;
    } finally {
      lock.unlock();
    }
  }

  /// Waits until the number of arrivals is greater than `seen`, or time is up.
  void await(String peer, long seen, Duration atMost) throws InterruptedException {
    lock.lock();
    try {
      Arrival arrival = of(peer);
      long left = atMost.toNanos();
      while (arrival.count == seen && left > 0 && !ended) {
        left = arrival.arrived.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }
}
