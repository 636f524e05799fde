package dev.pinfold.cli.command;

import org.jspecify.annotations.Nullable;

/// Shows a [Progress] line for each stage of a long command, and stops the command after an
/// interruption. Thread-safe.
public final class StageProgress implements AutoCloseable {

  private final CommonOptions common;
  private String stage = "";
  private @Nullable Progress line;

  public StageProgress(CommonOptions common) {
    this.common = common;
  }

  /// Updates the progress. Another unit starts a new stage.
  ///
  /// @param total the amount of work in the stage, or 0 if it is unknown
  /// @throws dev.pinfold.base.ProblemException `interrupted`
  public synchronized void at(String unit, long done, long total) {
    common.interruption().check();
    Progress current = line;
    if (current == null || !unit.equals(stage)) {
      close();
      stage = unit;
      current = common.output().progress(unit, total);
      line = current;
    }
    current.at(done);
  }

  @Override
  public synchronized void close() {
    if (line != null) {
      line.close();
    }
  }
}
