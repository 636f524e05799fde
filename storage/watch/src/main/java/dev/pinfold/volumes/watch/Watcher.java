package dev.pinfold.volumes.watch;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.volumes.spec.WatchSpec;
import dev.pinfold.volumes.tool.FailureType;
import dev.pinfold.volumes.watch.alert.Alert;
import dev.pinfold.volumes.watch.alert.AlertBoard;
import dev.pinfold.volumes.watch.alert.AlertFile;
import dev.pinfold.volumes.watch.alert.AlertRule;
import dev.pinfold.volumes.watch.alert.Channels;
import dev.pinfold.volumes.watch.alert.Escalation;
import dev.pinfold.volumes.watch.alert.Notice;
import dev.pinfold.volumes.watch.alert.Silence;
import dev.pinfold.volumes.watch.forecast.Forecast;
import dev.pinfold.volumes.watch.forecast.History;
import dev.pinfold.volumes.watch.heal.Healer;
import dev.pinfold.volumes.watch.measure.Measurement;
import dev.pinfold.volumes.watch.measure.Measuring;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Monitors volumes in rounds: it measures, forecasts, sends alerts and performs safe repairs.
///
/// [#round] is called by one thread, such as the one that [#start] creates. Any thread may read the
/// result of the last round.
public final class Watcher implements AutoCloseable {

  /// In the directory of what is remembered.
  static final String HISTORY = "history";

  private static final Logger LOG = LoggerFactory.getLogger(Watcher.class);

  /// How long [#close] waits: a command on a pool that does not answer may not end at all.
  private static final Duration CLOSING = Duration.ofSeconds(20);

  private final WatchSpec spec;
  private final Measuring measuring;
  private final Supplier<Map<String, Duration>> lags;
  private final @Nullable Healer healer;
  private final Channels channels;
  private final AlertFile file;
  private final Growth growth;
  private final Escalation escalation;
  private final Baseline baseline = new Baseline();
  private AlertBoard board;
  private volatile @Nullable Found last;
  private final PeriodicTask task = new PeriodicTask("volumes", this::step, this::failed);
  private long roundBegun;

  /// The result of a monitoring round.
  ///
  /// @param measurement all measured values
  /// @param forecasts the forecasts, by pool or dataset
  /// @param alerts the active alerts
  /// @param lags the replication lags
  public record Found(
      Measurement measurement,
      Map<String, Forecast> forecasts,
      List<Alert> alerts,
      Map<String, Duration> lags) {

    public Found {
      forecasts = Map.copyOf(forecasts);
      alerts = List.copyOf(alerts);
      lags = Map.copyOf(lags);
    }
  }

  /// @param lags the replication lags, by replica and shard name
  /// @param healer the healer, or null to disable automatic repair
  /// @throws dev.pinfold.base.ProblemException `invalid_alerts`
  public Watcher(
      WatchSpec spec,
      Measuring measuring,
      Supplier<Map<String, Duration>> lags,
      @Nullable Healer healer) {
    this.spec = spec;
    this.measuring = measuring;
    this.lags = lags;
    this.healer = healer;
    channels = new Channels(spec.channels(), this::pause);
    file = new AlertFile(spec.state());
    growth = new Growth(new History(spec.state().resolve(HISTORY)));
    escalation =
        new Escalation(
            spec.channels().stream()
                .map(channel -> new Escalation.Step(channel.after(), channel.name()))
                .toList());
    board = file.board();
  }

  /// One round.
  public Found round() {
    Measurement measurement = measuring.measure();
    Instant now = measurement.at();
    growth.note(measurement);
    Map<String, Forecast> forecasts = growth.forecasts(measurement);
    Map<String, OptionalDouble> latencies = new TreeMap<>();
    measurement
        .pools()
        .forEach((name, pool) -> latencies.put(name, baseline.add(name, pool.latencies())));
    Map<String, Duration> behind = lags.get();
    AlertFile.Orders orders = file.orders();
    List<Silence> silences = new ArrayList<>(spec.silences());
    silences.addAll(orders.silences());
    List<Alert> before = board.firing();
    AlertBoard.Round round =
        acknowledged(orders)
            .step(
                spec.rules(),
                Readings.of(measurement, behind, forecasts, latencies),
                silences,
                escalation,
                now);
    for (Notice notice : round.notices()) {
      if (!channels.send(notice)) {
        LOG.warn("an alert could not be delivered channel={}", notice.channel());
      }
    }
    board = round.board();
    file.write(board);
    heal(before, board.firing());
    Found found = new Found(measurement, forecasts, board.firing(), behind);
    last = found;
    return found;
  }

  private AlertBoard acknowledged(AlertFile.Orders orders) {
    AlertBoard result = board;
    for (AlertFile.Acknowledgement one : orders.acknowledged()) {
      result = result.acknowledge(one.rules(), one.subjects(), one.at());
    }
    return result;
  }

  private void heal(List<Alert> before, List<Alert> firing) {
    if (healer == null || !spec.heal()) {
      return;
    }
    for (AlertRule rule : spec.rules()) {
      FailureType failure = rule.failure();
      if (failure == null) {
        continue;
      }
      List<String> now = subjects(rule, firing);
      now.forEach(subject -> healer.automatic(failure, subject));
      subjects(rule, before).stream()
          .filter(subject -> !now.contains(subject))
          .forEach(subject -> healer.over(failure, subject));
    }
  }

  private static List<String> subjects(AlertRule rule, List<Alert> alerts) {
    return alerts.stream()
        .filter(alert -> alert.rule().equals(rule.name()))
        .map(Alert::subject)
        .toList();
  }

  /// What the last round found; null before the first.
  public @Nullable Found last() {
    return last;
  }

  /// Watches from now on, in a thread of its own.
  public void start() {
    if (!spec.every().isZero()) {
      task.start();
    }
  }

  private Duration step() {
    roundBegun = System.nanoTime();
    round();
    return untilNextRound();
  }

  private Duration failed(Exception failure) {
    // A round interrupted by close() is not an error.
    if (!task.isStopped()) {
      LOG.error("a volume monitoring round failed", failure);
    }
    return untilNextRound();
  }

  private Duration untilNextRound() {
    return spec.every().minusNanos(System.nanoTime() - roundBegun);
  }

  private void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Ends it, within [#CLOSING] even if a pool does not answer.
  @Override
  public void close() {
    task.cancel();
    if (!task.join(CLOSING)) {
      LOG.warn("a volume monitoring round did not finish in time; shutting down without it");
    }
    channels.close();
  }
}
