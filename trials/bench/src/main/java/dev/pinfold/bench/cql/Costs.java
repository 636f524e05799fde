package dev.pinfold.bench.cql;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.bench.Report;
import dev.pinfold.cql.session.Cql;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Measures the statements and the processor time of a workload, for stores in this process.
///
/// Thread-safe.
final class Costs {

  /// The totals of measured runs.
  static final class Totals {
    private record Partition(String table, @Nullable ByteBuffer key) {}

    private final Map<Partition, Long> partitions = new HashMap<>();
    private long reads;
    private long writes;
    private long rounds;
    private long rows;
    private long ownMillis;
    private long[] nodeMillis = {};

    private synchronized void add(String method, Statement<?> statement) {
      switch (method) {
        case "write" -> writes++;
        case "decide", "decideAsync", "serial" -> rounds++;
        default -> reads++;
      }
      if (method.equals("write") || method.startsWith("decide")) {
        rows += statement instanceof BatchStatement batch ? batch.size() : 1;
      }
      partitions.merge(
          new Partition(Recorder.table(statement), statement.getRoutingKey()), 1L, Long::sum);
    }

    /// Describes the statements and the processor time per unit of work.
    synchronized String per(double units) {
      return "%s reads, %s writes, %s Paxos rounds, %s rows written; %s ms in the servers, %s ms in the database"
          .formatted(
              Report.print(reads / units),
              Report.print(writes / units),
              Report.print(rounds / units),
              Report.print(rows / units),
              Report.print(ownMillis / units),
              Report.print(Arrays.stream(nodeMillis).sum() / units));
    }

    /// Returns the processor time of the busiest node, relative to the mean.
    double nodeSpread() {
      return Arrays.stream(nodeMillis).max().orElseThrow()
          / Arrays.stream(nodeMillis).average().orElseThrow();
    }

    /// Describes the partition with the most statements, which no further node relieves.
    synchronized String hottestPartition() {
      Map.Entry<Partition, Long> hottest =
          partitions.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow();
      return "the hottest partition (%s) gets %s %% of the statements"
          .formatted(
              hottest.getKey().table(),
              Report.print(100.0 * hottest.getValue() / (reads + writes + rounds)));
    }
  }

  /// A workload.
  interface Run {
    void run() throws Exception;
  }

  private final BenchRing ring;
  private volatile Totals current = new Totals();

  Costs(BenchRing ring) {
    this.ring = ring;
  }

  /// Returns a connection whose statements are counted.
  Cql counting(Cql cql) {
    return (Cql)
        Proxy.newProxyInstance(
            Cql.class.getClassLoader(),
            new Class<?>[] {Cql.class},
            (_, method, arguments) -> {
              if (arguments != null) {
                count(method.getName(), arguments[0]);
              }
              try {
                return method.invoke(cql, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private void count(String method, Object argument) {
    if (argument instanceof Statement<?> statement) {
      current.add(method, statement);
    } else if (argument instanceof List<?> statements) {
      statements.forEach(statement -> count(method, statement));
    }
  }

  /// Runs a workload, adds its costs to `totals`, and returns its duration in seconds.
  double measure(Totals totals, Run workload) throws Exception {
    long[] nodes = ring.processorMillis();
    long own = ownMillis();
    long start = System.nanoTime();
    current = totals;
    workload.run();
    current = new Totals();
    double seconds = (System.nanoTime() - start) / 1e9;
    totals.ownMillis += ownMillis() - own;
    long[] now = ring.processorMillis();
    long[] sums = Arrays.copyOf(totals.nodeMillis, now.length);
    Arrays.setAll(sums, node -> sums[node] + now[node] - nodes[node]);
    totals.nodeMillis = sums;
    return seconds;
  }

  private static long ownMillis() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
  }
}
