package dev.pinfold.volumes.watch.alert;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The immutable set of active alerts. Each evaluation round produces the next board and the
/// notifications that are due. It does not read a clock.
///
/// - An alert notifies its rule's channels once when it fires and once when it resolves. In
///   between, each escalation step is notified once, in order, until the alert is acknowledged.
/// - A silence suppresses notifications. Those still due when it expires are sent then. An alert
///   that fires and resolves within a silence is never notified.
/// - An alert without a reading keeps its state, because missing data is not a recovery. It
///   resolves after [#GONE_AFTER] without readings.
///
/// @param alerts the alerts, sorted by rule and subject; at most [#ALERTS_MAX]
public record AlertBoard(List<Alert> alerts) {

  /// A board without alerts.
  public static final AlertBoard EMPTY = new AlertBoard(List.of());

  /// Further ones are not noted: by then somebody has been told.
  public static final int ALERTS_MAX = 10_000;

  /// A pool or dataset without readings for this long is assumed to be removed on purpose.
  public static final Duration GONE_AFTER = Duration.ofHours(1);

  /// What a round makes.
  ///
  /// @param board after the round
  /// @param notices to be sent now
  public record Round(AlertBoard board, List<Notice> notices) {}

  private record Key(String rule, String subject) {}

  public AlertBoard {
    alerts = List.copyOf(alerts);
  }

  /// Those that somebody should know of.
  public List<Alert> firing() {
    return alerts.stream().filter(alert -> alert.phase() == Alert.Phase.FIRING).toList();
  }

  /// One round.
  public Round step(
      List<AlertRule> rules,
      Collection<Reading> readings,
      List<Silence> silences,
      Escalation escalation,
      Instant now) {
    Map<Key, Alert> known = new HashMap<>();
    alerts.forEach(alert -> known.put(new Key(alert.rule(), alert.subject()), alert));
    Map<String, Alert> next = new TreeMap<>();
    List<Notice> notices = new ArrayList<>();
    for (AlertRule rule : rules) {
      Map<String, Double> values = new TreeMap<>();
      readings.stream()
          .filter(rule::concerns)
          .forEach(reading -> values.put(reading.subject(), reading.value()));
      alerts.stream()
          .filter(alert -> alert.rule().equals(rule.name()))
          .forEach(alert -> values.putIfAbsent(alert.subject(), Double.NaN));
      values.forEach(
          (subject, value) -> {
            Alert alert =
                moved(rule, subject, value, known.get(new Key(rule.name(), subject)), now);
            boolean silent =
                alert != null && silences.stream().anyMatch(one -> one.covers(alert, now));
            Alert told = alert == null ? null : told(rule, alert, silent, escalation, now, notices);
            if (told != null && next.size() < ALERTS_MAX) {
              next.put(rule.name() + "\n" + subject, told);
            }
          });
    }
    return new Round(new AlertBoard(List.copyOf(next.values())), notices);
  }

  /// Returns the alert's state after a reading, or null if it is inactive.
  private static @Nullable Alert moved(
      AlertRule rule, String subject, double value, @Nullable Alert alert, Instant now) {
    if (alert == null) {
      return rule.begins(value) ? lasted(rule, begun(rule, subject, value, now), now) : null;
    }
    if (Double.isNaN(value)) {
      boolean gone = !now.isBefore(alert.seen().plus(GONE_AFTER));
      return gone ? ended(alert) : alert;
    }
    Alert seen = alert.with(value, now);
    return switch (alert.phase()) {
      case PENDING -> rule.begins(value) ? lasted(rule, seen, now) : ended(seen);
      case FIRING -> rule.ends(value) ? ended(seen) : seen;
      case ENDED -> rule.begins(value) ? lasted(rule, seen.again(now), now) : seen;
    };
  }

  private static Alert begun(AlertRule rule, String subject, double value, Instant now) {
    return new Alert(
        rule.name(), subject, Alert.Phase.PENDING, now, value, now, Instant.MAX, 0, false);
  }

  private static Alert lasted(AlertRule rule, Alert alert, Instant now) {
    return now.isBefore(alert.since().plus(rule.lasting()))
        ? alert
        : alert.with(Alert.Phase.FIRING);
  }

  /// An end that nobody hears of if nobody heard of the beginning.
  private static @Nullable Alert ended(Alert alert) {
    return alert.isTold() ? alert.with(Alert.Phase.ENDED) : null;
  }

  /// Adds the notices that are due.
  ///
  /// @return the episode after them; null if it is over
  private static @Nullable Alert told(
      AlertRule rule,
      Alert alert,
      boolean silent,
      Escalation escalation,
      Instant now,
      List<Notice> notices) {
    if (silent || alert.phase() == Alert.Phase.PENDING) {
      return alert;
    }
    List<Escalation.Step> later = escalation.later();
    if (alert.phase() == Alert.Phase.ENDED) {
      tell(Notice.Kind.RESOLVED, rule, alert, escalation.first(rule), notices);
      later
          .subList(0, Math.min(alert.level(), later.size()))
          .forEach(
              step -> tell(Notice.Kind.RESOLVED, rule, alert, List.of(step.channel()), notices));
      return null;
    }
    Alert told = alert;
    if (!told.isTold()) {
      told = told.toldAt(now, 0);
      tell(Notice.Kind.FIRING, rule, told, escalation.first(rule), notices);
    }
    while (!told.acknowledged()
        && told.level() < later.size()
        && !now.isBefore(told.told().plus(later.get(told.level()).after()))) {
      String channel = later.get(told.level()).channel();
      told = told.toldAt(told.told(), told.level() + 1);
      tell(Notice.Kind.ESCALATED, rule, told, List.of(channel), notices);
    }
    return told;
  }

  private static void tell(
      Notice.Kind kind, AlertRule rule, Alert alert, List<String> channels, List<Notice> notices) {
    channels.forEach(
        channel ->
            notices.add(new Notice(kind, alert, rule.severity(), rule.threshold(), channel)));
  }

  /// Acknowledges the matching alerts, which stops their escalation.
  ///
  /// @param at alerts that began after this time are not affected
  public AlertBoard acknowledge(Pattern rules, Pattern subjects, Instant at) {
    return new AlertBoard(
        alerts.stream()
            .map(
                alert ->
                    rules.matches(alert.rule())
                            && subjects.matches(alert.subject())
                            && !alert.since().isAfter(at)
                        ? alert.acknowledge()
                        : alert)
            .toList());
  }
}
