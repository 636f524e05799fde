package dev.pinfold.node.volume;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TaskStatus;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.volumes.keys.KeyRotation;
import dev.pinfold.volumes.spec.KeySource;
import dev.pinfold.volumes.spec.RotationSpec;
import dev.pinfold.volumes.tool.DatasetName;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rotates the key of the server's dataset on its schedule. A failure raises an alert and is
/// retried. Thread-safe.
final class KeyScheduler {

  private static final Logger LOG = LoggerFactory.getLogger(KeyScheduler.class);
  private static final Duration CHECK_EVERY = Duration.ofMinutes(1);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final Volume volume;
  private final DatasetName dataset;
  private volatile List<Alert> alerts = List.of();

  KeyScheduler(Volume volume) {
    this.volume = volume;
    this.dataset = volume.place().dataset();
  }

  /// Rejects a schedule for a key file that also encrypts backups, which would become unreadable.
  static void verifyOwnKey(Volume volume, NodeConfig config) {
    if (volume.shard().rotation() != null
        && volume.shard().key() instanceof KeySource.InFile key
        && ((config.backup() != null && key.isSameFile(config.backup().key()))
            || (config.contentBackup() != null && key.isSameFile(config.contentBackup().key())))) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_VOLUMES,
                  "cannot rotate a key file that also encrypts backups; give the dataset its own copy")
              .with("file", key.file().toString()));
    }
  }

  /// Starts the schedule, if one is configured.
  void start(Clock clock, Closing closing) {
    RotationSpec spec = volume.shard().rotation();
    if (spec == null || !(volume.shard().key() instanceof KeySource.InFile key)) {
      return;
    }
    KeyRotation rotation = new KeyRotation(volume.zfs(), dataset, key, spec);
    PeriodicTask task = new PeriodicTask("key-rotation", () -> run(rotation, clock), this::report);
    closing.add(
        "key rotation",
        () -> {
          task.stop();
          // A suspended pool must not block the shutdown. The next startup resumes the rotation.
          if (!task.join(STOP_TIMEOUT)) {
            task.cancel();
          }
        });
    task.start();
  }

  private Duration run(KeyRotation rotation, Clock clock) {
    if (rotation.runIfDue(clock.instant())) {
      LOG.atInfo().addKeyValue("dataset", dataset).log("encryption key rotated");
    }
    alerts = List.of();
    return CHECK_EVERY;
  }

  private Duration report(Exception failure) {
    List<Alert> now =
        List.of(new Alert("volumes", "key_rotation", dataset.text(), TaskStatus.reason(failure)));
    if (!now.equals(alerts)) {
      LOG.atWarn()
          .setCause(failure)
          .addKeyValue("dataset", dataset)
          .log("key rotation failed; will retry");
    }
    alerts = now;
    return CHECK_EVERY;
  }

  /// Returns an alert if the last attempt failed.
  List<Alert> alerts() {
    return alerts;
  }
}
