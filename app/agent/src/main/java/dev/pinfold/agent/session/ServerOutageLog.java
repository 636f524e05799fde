package dev.pinfold.agent.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.base.LogText;
import dev.pinfold.base.ProblemException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/// Tracks which kinds of server call are failing, and logs once when an outage starts and once when
/// all calls succeed again. Thread-safe.
public final class ServerOutageLog {

  /// The kinds of call that the agent makes repeatedly.
  public enum Call {
    HEARTBEAT,
    WORK,
    ACKS,
    VERIFICATION
  }

  private static final Logger LOG = System.getLogger(ServerOutageLog.class.getName());

  private final Counter.Board counters;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Set<Call> failing = EnumSet.noneOf(Call.class);

  public ServerOutageLog(Counter.Board counters) {
    this.counters = counters;
  }

  public void answered(Call call) {
    lock.lock();
    try {
      if (failing.remove(call) && failing.isEmpty()) {
        LOG.log(Level.INFO, "server calls succeed again");
      }
    } finally {
      lock.unlock();
    }
  }

  public void failed(Call call, RuntimeException failure) {
    if (Thread.currentThread().isInterrupted()) {
      return;
    }
    counters.count(Counter.SERVER_FAILURES);
    lock.lock();
    try {
      boolean first = failing.isEmpty();
      failing.add(call);
      if (first && failure instanceof ProblemException) {
        LOG.log(Level.WARNING, "server call failed and will be retried: " + LogText.line(failure));
      } else if (first) {
        LOG.log(Level.ERROR, "internal error in a call to the server", failure);
      }
    } finally {
      lock.unlock();
    }
  }
}
