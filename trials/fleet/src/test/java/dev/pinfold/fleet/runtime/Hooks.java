package dev.pinfold.fleet.runtime;

import com.github.benmanes.caffeine.cache.Caffeine;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Deterministic replacements for library methods. [Rewriter] redirects calls to them.
public final class Hooks {
  /// Marks the replacement of the named methods. The receiver of an instance method is the first
  /// parameter.
  @Retention(RetentionPolicy.RUNTIME)
  @interface Replaces {
    String[] value();
  }

  private interface Wait {
    void run() throws InterruptedException;
  }

  private Hooks() {}

  private static Scheduler scheduler() {
    return SimulatedProcess.current().scheduler;
  }

  public static void unsupported(String method) {
    RuntimeException failure =
        new UnsupportedOperationException(method + " is not simulated; add it to Hooks");
    scheduler().fail(failure);
    throw failure;
  }

  public static void beginInitializer() {
    scheduler().initializers++;
  }

  public static void endInitializer() {
    scheduler().initializers--;
  }

  @Replaces("System.nanoTime")
  public static long nanoTime() {
    return scheduler().tick();
  }

  @Replaces("Clock.systemUTC")
  public static Clock systemClock() {
    return scheduler().clock();
  }

  @Replaces("System.getLogger")
  public static System.Logger logger(String name) {
    return new TraceLogger();
  }

  @Replaces("LoggerFactory.getLogger")
  public static org.slf4j.Logger logger(Class<?> type) {
    return new TraceLogger().forSlf4j();
  }

  @Replaces("Caffeine.newBuilder")
  public static Caffeine<Object, Object> cacheBuilder() {
    return Caffeine.newBuilder().ticker(scheduler()::now).executor(Runnable::run);
  }

  /// Keeps the executor of [#cacheBuilder], because Caffeine rejects a second one.
  @Replaces("Caffeine.executor")
  public static <K, V> Caffeine<K, V> executor(Caffeine<K, V> builder, Executor ignored) {
    return builder;
  }

  @Replaces("UUID.randomUUID")
  public static UUID randomUuid() {
    return new UUID(scheduler().random().nextLong(), scheduler().random().nextLong());
  }

  @Replaces("SecureRandom.nextBytes")
  public static void nextBytes(SecureRandom source, byte[] bytes) {
    scheduler().random().nextBytes(bytes);
  }

  @Replaces("SecureRandom.nextInt")
  public static int nextInt(SecureRandom source) {
    return scheduler().random().nextInt();
  }

  @Replaces("SecureRandom.nextLong")
  public static long nextLong(SecureRandom source) {
    return scheduler().random().nextLong();
  }

  @Replaces({
    "Thread$Builder.unstarted",
    "Thread$Builder$OfVirtual.unstarted",
    "Thread$Builder$OfPlatform.unstarted"
  })
  public static Thread unstarted(Thread.Builder builder, Runnable body) {
    return SimulatedProcess.current().newThread(body);
  }

  @Replaces({
    "Thread$Builder.start",
    "Thread$Builder$OfVirtual.start",
    "Thread$Builder$OfPlatform.start"
  })
  public static Thread start(Thread.Builder builder, Runnable body) {
    return SimulatedProcess.current().start(body);
  }

  @Replaces("Thread.startVirtualThread")
  public static Thread startVirtualThread(Runnable body) {
    return SimulatedProcess.current().start(body);
  }

  /// Allows the overload with an executor. Simulated code cannot create one with real threads.
  @Replaces("CompletableFuture.runAsync")
  public static CompletableFuture<Void> runAsync(Runnable task, Executor executor) {
    return CompletableFuture.runAsync(task, executor);
  }

  @Replaces("CompletableFuture.supplyAsync")
  public static <T> CompletableFuture<T> supplyAsync(Supplier<T> task, Executor executor) {
    return CompletableFuture.supplyAsync(task, executor);
  }

  @Replaces("Thread.sleep")
  public static void sleep(Duration time) throws InterruptedException {
    sleep(TimeUnit.NANOSECONDS, time.toNanos());
  }

  @Replaces("Thread.sleep")
  public static void sleep(long millis) throws InterruptedException {
    sleep(TimeUnit.MILLISECONDS, millis);
  }

  @Replaces("TimeUnit.sleep")
  public static void sleep(TimeUnit unit, long time) throws InterruptedException {
    new WaitQueue().await(scheduler().withSlack(unit.toNanos(time)));
  }

  @Replaces("LockSupport.parkNanos")
  public static void parkNanos(long nanos) {
    scheduler().park(scheduler().withSlack(nanos));
  }

  public static void monitorEnter(Object object) {
    SimulatedProcess.current().monitors.enter(object);
  }

  public static void monitorExit(Object object) {
    SimulatedProcess.current().monitors.exit(object);
  }

  @Replaces("Object.wait")
  public static void monitorWait(Object object) throws InterruptedException {
    SimulatedProcess.current().monitors.await(object, Scheduler.FOREVER);
  }

  @Replaces("TimeUnit.timedWait")
  public static void monitorWait(TimeUnit unit, Object object, long time)
      throws InterruptedException {
    SimulatedProcess.current().monitors.await(object, scheduler().withSlack(unit.toNanos(time)));
  }

  @Replaces({"Object.notify", "Object.notifyAll"})
  public static void monitorNotify(Object object) {
    SimulatedProcess.current().monitors.signalAll(object);
  }

  @Replaces("Semaphore.tryAcquire")
  public static boolean tryAcquire(Semaphore semaphore, long time, TimeUnit unit)
      throws InterruptedException {
    return within(unit.toNanos(time), semaphore::acquire);
  }

  @Replaces("Thread.join")
  public static boolean join(Thread thread, Duration time) throws InterruptedException {
    return within(time.toNanos(), thread::join);
  }

  @Replaces("CountDownLatch.await")
  public static boolean await(CountDownLatch latch, long time, TimeUnit unit)
      throws InterruptedException {
    return within(unit.toNanos(time), latch::await);
  }

  @Replaces({"Lock.tryLock", "ReentrantLock.tryLock"})
  public static boolean tryLock(Lock lock, long time, TimeUnit unit) throws InterruptedException {
    return within(unit.toNanos(time), lock::lockInterruptibly);
  }

  @Replaces("Condition.awaitNanos")
  public static long awaitNanos(Condition condition, long nanos) throws InterruptedException {
    long start = scheduler().now();
    within(nanos, condition::await);
    return nanos - (scheduler().now() - start);
  }

  @Replaces("BlockingQueue.poll")
  public static <T> @Nullable T poll(BlockingQueue<T> queue, long time, TimeUnit unit)
      throws InterruptedException {
    AtomicReference<T> taken = new AtomicReference<>();
    within(unit.toNanos(time), () -> taken.set(queue.take()));
    return taken.get();
  }

  /// Gives an untimed wait a timeout by interrupting it. Returns false after a timeout.
  private static boolean within(long nanos, Wait wait) throws InterruptedException {
    Scheduler scheduler = scheduler();
    Scheduler.Timer timer =
        scheduler.after(scheduler.withSlack(nanos), Thread.currentThread()::interrupt);
    try {
      wait.run();
    } catch (InterruptedException e) {
      if (timer.cancel()) {
        throw e;
      }
      return false;
    }
    if (!timer.cancel()) {
      boolean _ = Thread.interrupted();
    }
    return true;
  }

  // The JDK's immutable sets and maps iterate in a different order in each JVM.

  @Replaces("Set.copyOf")
  public static <T> Set<T> copyOf(Collection<T> elements) {
    return Collections.unmodifiableSet(new LinkedHashSet<>(elements));
  }

  @Replaces("Map.copyOf")
  public static <K, V> Map<K, V> copyOf(Map<K, V> entries) {
    return Collections.unmodifiableMap(new LinkedHashMap<>(entries));
  }

  @Replaces("Collectors.toUnmodifiableSet")
  public static <T> Collector<T, ?, Set<T>> toUnmodifiableSet() {
    return Collectors.collectingAndThen(Collectors.<T>toSet(), Collections::unmodifiableSet);
  }

  @Replaces("Collectors.toUnmodifiableMap")
  public static <T, K, V> Collector<T, ?, Map<K, V>> toUnmodifiableMap(
      Function<T, K> key, Function<T, V> value) {
    return Collectors.collectingAndThen(Collectors.toMap(key, value), Collections::unmodifiableMap);
  }

  @Replaces("Set.of")
  public static Set<Object> newSet(Object... elements) {
    return copyOf(Arrays.asList(elements));
  }

  public static Map<Object, Object> newMap(Object... keysAndValues) {
    Map<Object, Object> map = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      map.put(keysAndValues[i], keysAndValues[i + 1]);
    }
    return Collections.unmodifiableMap(map);
  }
}
