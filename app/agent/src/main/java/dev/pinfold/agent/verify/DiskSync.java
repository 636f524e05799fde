package dev.pinfold.agent.verify;

import dev.pinfold.base.Seldom;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;

/// Makes the daemon's blocks durable. By default Kubo syncs a pin but not its blocks, and it has no
/// call that syncs them.
final class DiskSync {

  private static final Logger LOG = System.getLogger(DiskSync.class.getName());

  /// Four times the age at which Linux writes a modified page by default.
  private static final Duration WRITEBACK = Duration.ofMinutes(2);

  private final boolean local;
  private final Seldom throttle = new Seldom();

  /// @param local whether the daemon runs on this host
  DiskSync(boolean local) {
    this.local = local;
  }

  /// Returns when the blocks that the daemon stored before the call are on disk. If they cannot be
  /// synced from here, waits for the writeback of the daemon's operating system.
  void await() throws InterruptedException {
    if (local) {
      try {
        flush();
        return;
      } catch (IOException e) {
        throttle.say(
            "sync",
            more ->
                LOG.log(
                    Level.WARNING,
                    "cannot run sync; waiting for writeback instead: " + e.getMessage() + more));
      }
    }
    Thread.sleep(WRITEBACK);
  }

  /// Syncs all file systems, because the agent may have no access to the daemon's repository.
  static void flush() throws IOException, InterruptedException {
    int status =
        new ProcessBuilder("sync")
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor();
    if (status != 0) {
      throw new IOException("sync exited with " + status);
    }
  }
}
