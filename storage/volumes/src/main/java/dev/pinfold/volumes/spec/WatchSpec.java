package dev.pinfold.volumes.spec;

import dev.pinfold.volumes.watch.alert.AlertRule;
import dev.pinfold.volumes.watch.alert.ChannelSpec;
import dev.pinfold.volumes.watch.alert.Silence;
import dev.pinfold.volumes.watch.rules.TuningRule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The monitoring settings of the volumes file.
///
/// @param every the interval; zero disables automatic monitoring
/// @param state the directory for alert state, usage history and the repair log
/// @param rules the built-in alert rules, with the file's overrides and additions
/// @param channels the notification channels, always including the log
/// @param silences the silences in the file; operators can add more at run time
/// @param heal whether a server performs safe repairs automatically
/// @param tuning the rules for `pinfold zfs tune`
public record WatchSpec(
    Duration every,
    Path state,
    List<AlertRule> rules,
    List<ChannelSpec> channels,
    List<Silence> silences,
    boolean heal,
    List<TuningRule> tuning) {

  /// What there is without a word in the file.
  public static final WatchSpec DEFAULT =
      new WatchSpec(
          Duration.ofMinutes(1),
          Path.of("/var/lib/pinfold/watch"),
          AlertRule.defaults(),
          List.of(new ChannelSpec.Log("log", Duration.ZERO)),
          List.of(),
          true,
          TuningRule.defaults());

  public WatchSpec {
    rules = List.copyOf(rules);
    channels = List.copyOf(channels);
    silences = List.copyOf(silences);
    tuning = List.copyOf(tuning);
  }
}
