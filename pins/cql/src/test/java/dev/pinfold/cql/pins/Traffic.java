package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.cql.session.Cql;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;

/// Counts the statements that the measuring thread sends, and the bytes of their values and rows.
/// The store's background threads are not counted.
final class Traffic {

  /// @param statements including each statement of a batch
  record Cost(long statements, long sent, long received) {}

  private static final Set<String> EXECUTING =
      Set.of("one", "rows", "all", "serial", "write", "decide", "decideAsync");

  private volatile Thread measured;
  private long statements;
  private long sent;
  private long received;

  Cql counting(Cql cql) {
    return (Cql)
        Proxy.newProxyInstance(
            Cql.class.getClassLoader(),
            new Class<?>[] {Cql.class},
            (_, method, arguments) -> {
              Object result;
              try {
                result = method.invoke(cql, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
              if (Thread.currentThread().equals(measured) && EXECUTING.contains(method.getName())) {
                if (result instanceof Iterable<?> rows) {
                  result = StreamSupport.stream(rows.spliterator(), false).toList();
                }
                count(arguments[0]);
                count(result);
              }
              return result;
            });
  }

  Cost of(Runnable action) {
    statements = 0;
    sent = 0;
    received = 0;
    measured = Thread.currentThread();
    try {
      action.run();
    } finally {
      measured = null;
    }
    return new Cost(statements, sent, received);
  }

  private void count(Object item) {
    switch (item) {
      case BatchStatement batch -> batch.forEach(this::count);
      case List<?> list -> list.forEach(this::count);
      // An entry of ScyllaDB's write journal also has the deferred writes of earlier changes.
      case BoundStatement entry
          when entry.getPreparedStatement().getQuery().endsWith("marks = NULL") -> {}
      case BoundStatement statement -> {
        statements++;
        sent += statement.getValues().stream().mapToInt(Traffic::length).sum();
      }
      case Row row when isEvent(row) -> {}
      case Row row ->
          received += IntStream.range(0, row.size()).map(i -> length(row.getBytesUnsafe(i))).sum();
      case null, default -> {}
    }
  }

  /// The clock selects the changes that read a pin's events to trim them, so their bytes vary.
  private static boolean isEvent(Row row) {
    return row.getColumnDefinitions().get(0).getTable().asInternal().equals("pin_events");
  }

  private static int length(ByteBuffer value) {
    return value == null ? 0 : value.remaining();
  }
}
