package dev.pinfold.cli.command;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import picocli.CommandLine.Option;

/// Mixin for `--watch`, which reprints a list periodically.
public final class Watching {

  private static final Duration EVERY = Duration.ofSeconds(2);

  @Option(
      names = {"-w", "--watch"},
      description = "Refresh every 2 seconds until interrupted.")
  boolean watch;

  /// Prints the list.
  ///
  /// @return the exit code
  public ExitCode run(CommonOptions common, Runnable list) throws InterruptedException {
    list.run();
    if (watch) {
      common.interruption().watch();
      common.output().flush();
      while (!common.interruption().await(EVERY)) {
        again(common.output(), list);
      }
    }
    return ExitCode.DONE;
  }

  /// Reprints the list, tolerating a server that is restarting.
  private static void again(Output output, Runnable list) {
    output.clear();
    try {
      list.run();
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.UNAVAILABLE
          || e.problem().code().startsWith("output_")) {
        throw e;
      }
      output.note(e.problem().message());
    }
    output.flush();
  }
}
