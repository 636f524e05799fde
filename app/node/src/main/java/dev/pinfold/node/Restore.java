package dev.pinfold.node;

import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.backup.BackupRestore;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.member.StandaloneConversion;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.volume.Volume;
import dev.pinfold.node.volume.VolumeMount;
import dev.pinfold.pins.state.StateImport;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Restores the configured store, which must be empty, from a state export or a backup. No server
/// may be running on it.
public final class Restore {

  private Restore() {}

  /// Imports a state export.
  /// @param progress receives the number of lines imported so far
  /// @throws ProblemException if the store cannot be opened or [StateImport#run] fails
  public static StateImport.Restored run(NodeConfig config, InputStream in, LongConsumer progress)
      throws IOException {
    try (Closeable _ = mount(config);
        Backends backends = new Backends(config, new NodeMetrics(), Clock.systemUTC())) {
      StandaloneConversion.ofLastMember(config);
      return StateImport.run(in, backends.configured(), progress);
    }
  }

  /// Restores a backup to a point in time.
  /// @param check may reject the restored database before it is moved into place
  /// @throws ProblemException if [Restoration#run] fails
  public static BackupRestore.Restored run(
      NodeConfig config, Restoration from, Moment moment, Consumer<Database> check)
      throws IOException {
    try (Closeable _ = mount(config)) {
      return BackupRestore.restore(config, from, moment, check);
    }
  }

  /// Mounts the data volume, if one is configured.
  static Closeable mount(NodeConfig config) {
    Volume volume = Volume.of(config);
    return volume == null ? () -> {} : VolumeMount.prepare(volume, config.data())::release;
  }
}
