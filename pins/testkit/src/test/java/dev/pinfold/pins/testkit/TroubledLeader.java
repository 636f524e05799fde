package dev.pinfold.pins.testkit;

import dev.pinfold.documents.Database;
import dev.pinfold.replication.TestCluster;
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
    return proxy((_, method, arguments) -> ask(method, arguments));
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
        (_, method, arguments) -> {
          beforeCall.run();
          scanned |= method.getName().equals("scan");
          Object[] answer = new Object[1];
          calls.readLock().lock();
          try {
            cluster.await(
                "it is answered",
                () -> TestCluster.ifLeading(() -> answer[0] = ask(method, arguments)));
          } finally {
            calls.readLock().unlock();
          }
          return answer[0];
        });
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

  private T proxy(java.lang.reflect.InvocationHandler handler) {
    return port.cast(Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[] {port}, handler));
  }

  private Object ask(Method method, Object[] arguments) {
    return cluster
        .leadership()
        .use(
            database -> {
              try {
                return method.invoke(opened.computeIfAbsent(database, open), arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
              } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
              }
            });
  }
}
