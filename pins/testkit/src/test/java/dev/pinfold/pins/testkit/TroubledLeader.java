package dev.pinfold.pins.testkit;

import dev.pinfold.documents.Database;
import dev.pinfold.pins.usage.UsageCounters;
import dev.pinfold.replication.TestCluster;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;

/// A store that follows the current leader of three members.
final class TroubledLeader<T> {

  private final TestCluster cluster;
  private final Class<T> port;
  private final Function<Database, T> open;
  private final Map<Database, T> opened = new ConcurrentHashMap<>();
  private final ReentrantReadWriteLock calls = new ReentrantReadWriteLock();
  private final AtomicInteger count = new AtomicInteger();
  private volatile boolean scanned;

  TroubledLeader(TestCluster cluster, Class<T> port, Function<Database, T> open) {
    this.cluster = cluster;
    this.port = port;
    this.open = open;
  }

  /// One that asks once.
  T once() {
    return proxy(port, (_, method, arguments) -> ask(store -> invoke(store, method, arguments)));
  }

  /// One whose leader is stopped or cut off before one of its first calls. That one can have
  /// nothing agreed any more, so asking the next does nothing twice.
  T troubled(Random random) {
    int at = 2 + random.nextInt(5);
    boolean stop = random.nextBoolean();
    return following(
        () -> {
          if (count.incrementAndGet() == at) {
            trouble(stop);
          }
        });
  }

  /// Returns a store that repeats a call if its member no longer leads.
  T following() {
    return following(() -> {});
  }

  private T following(Runnable beforeCall) {
    return proxy(
        port,
        (_, method, arguments) -> {
          beforeCall.run();
          scanned |= method.getName().equals("scan");
          Function<T, Object> call = store -> invoke(store, method, arguments);
          return method.getReturnType() == UsageCounters.class
              ? followingCounters(call)
              : askUntilAnswered(call);
        });
  }

  /// A server discards its services after a failover, but a test keeps them and their counters.
  private UsageCounters followingCounters(Function<T, Object> counters) {
    return proxy(
        UsageCounters.class,
        (_, method, arguments) ->
            askUntilAnswered(store -> invoke(counters.apply(store), method, arguments)));
  }

  private Object askUntilAnswered(Function<T, Object> call) {
    Object[] answer = new Object[1];
    calls.readLock().lock();
    try {
      cluster.await("it is answered", () -> TestCluster.ifLeading(() -> answer[0] = ask(call)));
    } finally {
      calls.readLock().unlock();
    }
    return answer[0];
  }

  private void trouble(boolean stop) {
    calls.writeLock().lock();
    try {
      // A scan outlives its call, and needs its member.
      if (stop && !scanned) {
        cluster.stop(cluster.leader());
      } else {
        cluster.cut(cluster.leader());
      }
    } finally {
      calls.writeLock().unlock();
    }
  }

  private static <P> P proxy(Class<P> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private Object ask(Function<T, Object> call) {
    return cluster.leadership().use(database -> call.apply(opened.computeIfAbsent(database, open)));
  }

  private static Object invoke(Object target, Method method, Object[] arguments) {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
