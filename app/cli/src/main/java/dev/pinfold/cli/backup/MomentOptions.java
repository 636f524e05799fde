package dev.pinfold.cli.backup;

import dev.pinfold.backup.Moment;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.node.config.DurationText;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Which moment of a backup is meant: a mixin.
final class MomentOptions {

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description =
          "The moment, such as 2026-12-18T10:15:00Z, or that long ago: 90m (default: the newest).")
  @Nullable String to;

  @Option(
      names = "--branch",
      paramLabel = "ID",
      description = "Which history, if \"pinfold backup ls\" has several at that moment.")
  @Nullable String branch;

  boolean isGiven() {
    return to != null || branch != null;
  }

  Moment moment(CommonOptions common) {
    Moment moment = to == null ? Moment.NEWEST : Moment.at(time(to, common));
    return branch == null ? moment : moment.in(branch);
  }

  private static Instant time(String text, CommonOptions common) {
    Duration ago = DurationText.parse(text);
    try {
      return ago == null ? Rfc3339.parse(text.replace(' ', 'T')) : Instant.now().minus(ago);
    } catch (ProblemException _) {
      throw common.usage(
          "--to is a time with seconds and zone, such as 2026-12-18T10:15:00Z, or how long ago, such as 90m");
    }
  }
}
