package dev.pinfold.node;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.backup.BackupRestore;
import dev.pinfold.node.backup.DocumentRestore;
import dev.pinfold.node.backup.ExportRestore;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.member.StandaloneConversion;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.UnfinishedRestore;
import dev.pinfold.node.volume.Volume;
import dev.pinfold.node.volume.VolumeMount;
import dev.pinfold.pinbackup.PendingRestoreMark;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.state.StateImport;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Restores the configured store, which must be empty, from a state export or a backup. No server
/// may be running on it.
public final class Restore {

  private Restore() {}

  /// Imports a state export.
  /// @param progress receives the number of lines imported so far
  /// @throws ProblemException if the store cannot be opened or [StateImport#run] fails
  public static StateImport.Restored run(
      NodeConfig config, InputStream in, RestoreMark.Role role, LongConsumer progress)
      throws IOException {
    try (Closeable _ = mount(config)) {
      if (config.store() != StoreKind.CQL) {
        UnfinishedRestore.begin(config, UnfinishedRestore.Source.EXPORT);
      }
      try (Backends backends = new Backends(config, new NodeMetrics(), Clock.systemUTC())) {
        StandaloneConversion.ofLastMember(config);
        StateImport.Restored restored =
            StateImport.run(in, backends.configured(), progress, () -> {}, role);
        UnfinishedRestore.end(config);
        return restored;
      }
    }
  }

  /// Restores the configured backup to a point in time.
  /// @param reading creates the restoration for the opened archive
  /// @param request the value of `--at` as the operator typed it, or empty
  /// @param withDocuments whether to restore the documents as well as the pins
  /// @param check may reject a restored database before it is moved into place
  /// @param warnings receives a message for each damaged base backup that is skipped
  /// @throws ProblemException if the archive cannot be opened or [Restoration#run] fails
  public static BackupRestore.Restored run(
      NodeConfig config,
      Function<Archive, Restoration> reading,
      Moment moment,
      String request,
      RestoreMark.Role role,
      boolean withDocuments,
      Consumer<Database> check,
      Consumer<String> warnings)
      throws IOException {
    try (Closeable _ = mount(config)) {
      UnfinishedRestore.begin(config, UnfinishedRestore.Source.BACKUP);
      try (Archive archive = Archives.open(Objects.requireNonNull(config.backup()))) {
        return BackupRestore.restore(
            config, reading.apply(archive), moment, request, role, withDocuments, check, warnings);
      }
    }
  }

  /// Restores the documents of the configured backup, without the pins.
  /// @param alone false if the pins were just restored; documents are then optional
  /// @return null if no documents were restored
  public static Restoration.@Nullable Restored documents(
      DocumentRestore restore, Moment moment, boolean alone) throws IOException {
    try (Closeable _ = mount(restore.config())) {
      NodeConfig config = restore.config();
      Restoration.Restored restored = alone ? restore.alone(moment) : restore.withPins(moment);
      if (restored != null
          && config.store() == StoreKind.EMBEDDED
          && !Database.isIn(config.databaseDirectory())) {
        // Documents without pins are those of a new server, whose feeds may be the original's.
        PendingRestoreMark.write(
            config.databaseDirectory(), restored.time(), RestoreMark.Role.COPY);
      }
      return restored;
    }
  }

  /// Restores the configured backup of a keyspace.
  public static ExportRestore.Restored run(
      ExportRestore restore, Moment moment, boolean withDocuments) throws IOException {
    try (Closeable _ = mount(restore.config())) {
      return restore.run(moment, withDocuments);
    }
  }

  /// Marks a store that another tool has restored or copied.
  ///
  /// @throws ProblemException if there is no store, or it cannot be opened
  public static void mark(NodeConfig config, RestoreMark.Role role) throws IOException {
    Clock clock = Clock.systemUTC();
    try (Closeable _ = mount(config)) {
      if (config.store() != StoreKind.CQL && !Database.isIn(config.databaseDirectory())) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.NOT_FOUND,
                    ErrorCodes.FILE_NOT_FOUND,
                    "the data directory has no pin store")
                .with("data", config.data().toString()));
      }
      try (Backends backends = new Backends(config, new NodeMetrics(), clock)) {
        RestoreMark.set(backends.configured().registry(), clock.instant(), role);
      }
    }
  }

  /// Mounts the data volume, if one is configured.
  static Closeable mount(NodeConfig config) {
    Volume volume = Volume.of(config);
    return volume == null ? () -> {} : VolumeMount.prepare(volume, config.data())::release;
  }
}
