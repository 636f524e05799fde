package dev.pinfold.cli.backup;

import dev.pinfold.backup.Moment;
import dev.pinfold.base.DurationText;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.model.Rfc3339;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A mixin with the options that select a restore point.
public final class MomentOptions {

  @Option(
      names = {"--to", "--at"},
      paramLabel = "TIME",
      description =
          "Point in time, such as 2026-12-18T10:15:00Z, or an age, such as 90m (default: the latest).")
  @Nullable String to;

  @Option(
      names = "--branch",
      paramLabel = "ID",
      description =
          "Timeline to use, if \"pinfold backup ls\" shows several branches at that time.")
  @Nullable String branch;

  /// Returns the time as the operator typed it, or an empty string.
  String text() {
    return to == null ? "" : to;
  }

  public boolean isGiven() {
    return to != null || branch != null;
  }

  public Moment moment(CommonOptions common) {
    Moment moment = to == null ? Moment.NEWEST : Moment.at(time(to, common));
    return branch == null ? moment : moment.in(branch);
  }

  private static Instant time(String text, CommonOptions common) {
    Duration ago = DurationText.parse(text);
    try {
      return ago == null ? Rfc3339.parse(text.replace(' ', 'T')) : Instant.now().minus(ago);
    } catch (ProblemException _) {
      throw common.usage(
          "--to must be a time with seconds and a zone, such as 2026-12-18T10:15:00Z, or an age, such as 90m");
    }
  }
}
