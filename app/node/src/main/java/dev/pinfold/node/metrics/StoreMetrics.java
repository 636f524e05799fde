package dev.pinfold.node.metrics;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.concurrent.atomic.LongAdder;

/// Latency and outcome metrics of a pin store.
/// Thread-safe.
public final class StoreMetrics {

  private static final double[] SECONDS = {
    0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10
  };

  private final Histogram operations;
  private final Counter commands;
  private final LongAdder pinsBegun = new LongAdder();
  private final LongAdder pinsFailed = new LongAdder();

  StoreMetrics(PrometheusRegistry registry) {
    operations =
        Histogram.builder()
            .name("pinfold_store_operation_seconds")
            .help("Pin store operation latency in seconds.")
            .unit(Unit.SECONDS)
            .labelNames("operation", "outcome")
            .classicOnly()
            .classicUpperBounds(SECONDS)
            .withoutExemplars()
            .register(registry);
    commands =
        Counter.builder()
            .name("pinfold_commands_total")
            .help("Commands submitted to the pin store, by outcome.")
            .labelNames("command", "outcome")
            .withoutExemplars()
            .register(registry);
  }

  /// Records a completed operation.
  void operation(String operation, String outcome, long nanos) {
    operations.labelValues(operation, outcome).observe(nanos / 1e9);
  }

  /// Records the outcome of a command.
  void command(Command command, Outcome outcome) {
    commands.labelValues(word(command), word(outcome)).inc();
    if (command instanceof Command.Acknowledge acknowledge
        && outcome instanceof Outcome.Done(Pin pin, _, boolean repeated)
        && !repeated) {
      // Attempts are counted when they end, because agents do not report the start of a quick one.
      if (acknowledge.observation() == Command.Observation.FAILED) {
        pinsBegun.increment();
        pinsFailed.increment();
      } else if (pin != null && acknowledge.hasJustPinned(pin)) {
        pinsBegun.increment();
      }
    }
  }

  /// Returns the number of pin attempts that peers have started.
  long pinsBegun() {
    return pinsBegun.sum();
  }

  /// Returns the number of pin attempts that have failed.
  long pinsFailed() {
    return pinsFailed.sum();
  }

  /// Returns the label value for a command.
  static String word(Command command) {
    return switch (command) {
      case Command.Want _ -> "want";
      case Command.Release _ -> "release";
      case Command.HandOver _ -> "hand_over";
      case Command.Assign _ -> "assign";
      case Command.Acknowledge _ -> "acknowledge";
      case Command.Recover _ -> "recover";
      case Command.Verify _ -> "verify";
    };
  }

  private static String word(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done done -> done.repeated() ? "repeated" : "done";
      case Outcome.Refused _ -> "refused";
      case Outcome.Stale _ -> "stale";
      case Outcome.Unknown _ -> "unknown";
    };
  }
}
