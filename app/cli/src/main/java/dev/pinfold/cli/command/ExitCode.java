package dev.pinfold.cli.command;

import dev.pinfold.base.Problem;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The exit codes of the `pinfold` command. Scripts depend on the numbers, so their meanings never
/// change.
public enum ExitCode {
  DONE(0, "success"),
  NOT_FOUND(1, "not found, or a check found problems"),
  USAGE(2, "invalid usage"),
  INVALID(3, "invalid input, or a limit was exceeded"),
  CONFLICT(4, "conflict or resource busy; a retry may succeed"),
  FAILED(5, "storage, output or service failure"),
  /// 128 plus the number of SIGINT, following the shell convention.
  INTERRUPTED(130, "interrupted"),
  /// 128 plus the number of SIGPIPE, as in `pinfold db find … | head`.
  OUTPUT_CLOSED(141, "the output pipe was closed");

  private final int number;
  private final String meaning;

  ExitCode(int number, String meaning) {
    this.number = number;
    this.meaning = meaning;
  }

  public int number() {
    return number;
  }

  /// Returns the exit code for a problem.
  public static ExitCode of(Problem problem) {
    return switch (problem.kind()) {
      case NOT_FOUND -> NOT_FOUND;
      case INVALID, LIMIT -> INVALID;
      case CONFLICT, BUSY -> CONFLICT;
      case UNAVAILABLE, CORRUPT, INTERNAL -> FAILED;
      case CANCELLED -> INTERRUPTED;
    };
  }

  /// Adds the table of exit codes to a help message.
  static void describeIn(UsageMessageSpec help) {
    Map<String, String> table = new LinkedHashMap<>();
    for (ExitCode code : values()) {
      table.put(String.format("%3d", code.number), code.meaning);
    }
    help.exitCodeListHeading("%nExit codes:%n").exitCodeList(table);
  }
}
