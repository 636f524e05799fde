package dev.pinfold.mongo.store;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/// Waits for locks in a way that `maxTimeMS` and a closed connection can end.
public final class Locks {
  private static final long CHECK_MILLIS = 100;

  private Locks() {}

  public static void acquire(Lock lock) {
    try {
      while (!lock.tryLock(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
        Operation.check();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw Code.LOCK_TIMEOUT.of("interrupted while waiting for a lock");
    }
  }
}
