package dev.pinfold.fleet.runtime;

import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/// A group of threads that can be suspended or killed together. A killed thread never runs again,
/// not even its `finally` blocks.
public class SimulatedProcess {
  private static final ThreadLocal<SimulatedProcess> CURRENT = new ThreadLocal<>();

  final Scheduler scheduler;
  final Monitors monitors = new Monitors();
  private final String name;
  private final ThreadFactory threads;
  private final List<Runnable> deferred = new ArrayList<>();
  private final List<Runnable> killListeners = new ArrayList<>();
  private boolean suspended;
  private boolean killed;

  public SimulatedProcess(Scheduler scheduler, String name) {
    this.scheduler = scheduler;
    this.name = name;
    this.threads =
        builder(this::submit)
            .name(name)
            .uncaughtExceptionHandler((_, e) -> scheduler.fail(e))
            .factory();
  }

  private static Thread.Builder builder(Executor executor) {
    try {
      Constructor<?> constructor =
          Thread.ofVirtual().getClass().getDeclaredConstructor(Executor.class);
      constructor.setAccessible(true);
      return (Thread.Builder) constructor.newInstance(executor);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK has no custom schedulers for virtual threads", e);
    }
  }

  public static SimulatedProcess current() {
    return Objects.requireNonNull(CURRENT.get(), "the thread is not part of a simulation");
  }

  private void submit(Runnable continuation) {
    scheduler.submit(
        () -> {
          if (suspended) {
            deferred.add(continuation);
          } else if (!killed) {
            continuation.run();
          }
        });
  }

  Thread newThread(Runnable body) {
    return threads.newThread(
        () -> {
          CURRENT.set(this);
          body.run();
        });
  }

  public Thread start(Runnable body) {
    Thread thread = newThread(body);
    thread.start();
    return thread;
  }

  /// Runs `body` in this process and waits for its result. An exception fails the run.
  public <T> T call(Supplier<T> body) {
    CompletableFuture<T> result = new CompletableFuture<>();
    start(() -> result.complete(body.get()));
    return result.join();
  }

  public void suspend() {
    suspended = true;
  }

  public void resume() {
    suspended = false;
    deferred.forEach(this::submit);
    deferred.clear();
  }

  public void kill() {
    killed = true;
    List.copyOf(killListeners).forEach(Runnable::run);
  }

  public boolean isSuspended() {
    return suspended;
  }

  public boolean isAlive() {
    return !killed;
  }

  void addKillListener(Runnable listener) {
    killListeners.add(listener);
  }

  void removeKillListener(Runnable listener) {
    killListeners.remove(listener);
  }

  public String name() {
    return name;
  }
}
