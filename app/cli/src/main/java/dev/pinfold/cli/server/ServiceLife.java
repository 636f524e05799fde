package dev.pinfold.cli.server;

import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.node.Signals;
import dev.pinfold.node.SystemdNotice;
import java.time.Duration;
import java.util.List;

/// Handles signals and systemd notifications for a long-running command. SIGTERM and SIGINT lead to
/// an orderly shutdown with exit code 0, whereas Java's default handling would exit with a failure
/// code.
final class ServiceLife {

  private static final List<String> SIGNALS = List.of("TERM", "INT");

  private final SystemdNotice systemd = new SystemdNotice(System.getenv("NOTIFY_SOCKET"));

  /// Turns signals into shutdown requests.
  ///
  /// @param patience the shutdown timeout, after which the process is halted
  void begin(Interruption interruption, Duration patience) {
    interruption.watch(patience);
    Runnable end =
        () -> {
          systemd.ending();
          interruption.request();
          endAfter(patience);
        };
    for (String name : SIGNALS) {
      Signals.handle(name, end);
    }
  }

  /// Notifies systemd that the service is ready.
  void ready() {
    systemd.ready();
  }

  private static void endAfter(Duration patience) {
    try {
      Thread.sleep(patience);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Runtime.getRuntime().halt(ExitCode.INTERRUPTED.number());
  }
}
