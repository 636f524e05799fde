package dev.pinfold.fleet.runtime;

import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs virtual threads one at a time on the calling thread, in an order that a seed determines.
/// When no thread can run, the clock jumps to the next timer.
public final class Scheduler {
  public static final long MILLISECOND = 1_000_000;
  public static final long SECOND = 1_000 * MILLISECOND;
  public static final long FOREVER = Long.MAX_VALUE / 4;

  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
  private static final int SPINS_MAX = 1_000_000;
  private static final long POLL_MIN = 250 * MILLISECOND;
  private static final long IDLE_POLL_MAX = 8 * SECOND;

  static final class Timer implements Comparable<Timer> {
    private final long at;
    private final long number;
    private @Nullable Runnable action;

    private Timer(long at, long number, Runnable action) {
      this.at = at;
      this.number = number;
      this.action = action;
    }

    /// Returns false if the timer has already fired.
    boolean cancel() {
      boolean pending = action != null;
      action = null;
      return pending;
    }

    @Override
    public int compareTo(Timer other) {
      return at == other.at ? Long.compare(number, other.number) : Long.compare(at, other.at);
    }
  }

  /// The class initializers in progress. They take no time, because only the first run executes
  /// them.
  int initializers;

  private final Thread carrier = Thread.currentThread();
  private final List<Runnable> runnable = new ArrayList<>();
  private final PriorityQueue<Timer> timers = new PriorityQueue<>();
  private final SplittableRandom random;
  private final @Nullable Consumer<String> trace;
  private long now;
  private long timersCreated;
  private long lastActivity;
  private int spins;
  private boolean finished;
  private volatile @Nullable Throwable failure;

  public Scheduler(long seed, @Nullable Consumer<String> trace) {
    if (System.identityHashCode(new Object()) != 1) {
      throw new IllegalStateException("Start the JVM with @trials/fleet/jvm.options");
    }
    this.random = new SplittableRandom(seed);
    this.trace = trace;
  }

  /// Runs until `main` returns or any thread fails, and returns the failure.
  public @Nullable Throwable run(Runnable main) {
    new SimulatedProcess(this, "scenario")
        .start(
            () -> {
              main.run();
              finished = true;
            });
    while (!finished && failure == null) {
      if (runnable.isEmpty()) {
        fireNextTimer();
      } else {
        Collections.swap(runnable, random.nextInt(runnable.size()), runnable.size() - 1);
        runnable.removeLast().run();
      }
    }
    return failure;
  }

  private void fireNextTimer() {
    Timer timer = timers.poll();
    if (timer == null) {
      fail(new IllegalStateException("deadlock: all threads wait without a timeout"));
    } else if (timer.action != null) {
      Runnable action = timer.action;
      timer.action = null;
      now = Math.max(now, timer.at);
      spins = 0;
      action.run();
    }
  }

  /// Ends the run when the current thread next blocks. The first failure is kept.
  public void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  void submit(Runnable continuation) {
    Thread caller = Thread.currentThread();
    if (caller.isVirtual() || caller.equals(carrier)) {
      runnable.add(continuation);
    } else {
      fail(
          new IllegalStateException("a thread was woken from outside the simulation by " + caller));
    }
  }

  Timer after(long nanos, Runnable action) {
    Timer timer = new Timer(now + Math.clamp(nanos, 0, FOREVER), timersCreated++, action);
    if (nanos < FOREVER) {
      timers.add(timer);
    }
    return timer;
  }

  /// Parks the current thread until it is unparked or interrupted, or the time has passed.
  void park(long nanos) {
    Thread thread = Thread.currentThread();
    Timer timer = after(nanos, () -> LockSupport.unpark(thread));
    LockSupport.park();
    timer.cancel();
  }

  /// Sleeps for the whole time, and preserves an interrupt.
  public void sleep(long nanos) {
    boolean interrupted = false;
    for (long end = now + nanos; now < end; ) {
      interrupted |= Thread.interrupted();
      park(end - now);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Sleeps for the duration of a network hop or a commit: usually milliseconds, rarely a second.
  public void delay() {
    sleep(1 + random.nextLong(random.nextInt(50) == 0 ? SECOND : 5 * MILLISECOND));
  }

  /// Records that the simulated system is changing, so that its polling loops run at full rate.
  public void markActive() {
    lastActivity = now;
  }

  /// Lengthens short timeouts while the system is idle. Polling loops would otherwise use most of
  /// the processor time. An operating system may also wake a thread late.
  long withSlack(long nanos) {
    return nanos < POLL_MIN ? nanos : Math.max(nanos, Math.min(now - lastActivity, IDLE_POLL_MAX));
  }

  /// Returns the nanoseconds since the start of the run.
  public long now() {
    return now;
  }

  /// Reads the clock for the code under test. Each reading takes time, so that busy loops end.
  long tick() {
    if (++spins > SPINS_MAX) {
      fail(new IllegalStateException("livelock: the threads never wait"));
      LockSupport.park();
    }
    now += initializers == 0 ? 1_000 : 0;
    return now;
  }

  public Clock clock() {
    InstantSource source = () -> START.plusNanos(tick());
    return source.withZone(ZoneOffset.UTC);
  }

  public RandomGenerator random() {
    return random;
  }

  public void trace(Supplier<String> line) {
    if (trace != null) {
      trace.accept(String.format(Locale.ROOT, "%11.6f %s", now / 1e9, line.get()));
    }
  }
}
