package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Lease;
import dev.pinfold.backup.LogicalRestoration;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.Timeline;
import dev.pinfold.documents.Database;
import dev.pinfold.mongo.store.Catalog;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.documents.UnfinishedDocuments;
import dev.pinfold.pinbackup.DocumentArchive;
import dev.pinfold.pinbackup.PendingDocuments;
import dev.pinfold.pins.Registry;
import dev.pinfold.shards.ShardSurvivor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Restores the documents of a backup into the data directory, which must be mounted.
///
/// @param from reads the archive of the pins
/// @param check may reject the restored database before it is moved into place
/// @param warnings receives a message for everything that is skipped
public record DocumentRestore(
    NodeConfig config, Restoration from, Consumer<Database> check, Consumer<String> warnings) {

  /// Records that documents must follow the pins, before a server can open the restored pin store.
  ///
  /// @return the time to which the shards are to be restored, or null if they are not
  @Nullable Instant markPending(Moment moment, String request, Registry pins) throws IOException {
    PendingDocuments earlier = PendingDocuments.read(pins);
    PendingDocuments.remove(pins);
    DocumentArchive kind = DocumentArchive.at(from.archive(), moment);
    if (kind != DocumentArchive.SHARDED || config.shards() == null) {
      if (kind != null && !Database.isIn(DocumentStore.localDirectory(config))) {
        UnfinishedDocuments.begin(config, false);
      }
      return null;
    }
    if (hasShards()) {
      return null;
    }
    Archive archive = kind.in(from.archive());
    Timeline.Stretch window = archive.timeline().stretches(moment).getLast();
    // These pins may be those of a restored cluster that was lost before it had its documents.
    PendingDocuments pending;
    if (earlier != null && window.from().isBefore(earlier.created())) {
      pending = new PendingDocuments(earlier.time(), earlier.branch(), request, earlier.created());
    } else {
      if (config.member() != null) {
        new LogicalRestoration(new Restoration(archive), Catalog::idInCopy, warnings)
            .require(moment);
      }
      pending =
          new PendingDocuments(
              moment.atMost(window.to()), window.branch(), request, from.clock().instant());
    }
    pending.write(pins);
    return pending.time();
  }

  private boolean hasShards() {
    return ShardSurvivor.isIn(DocumentStore.shardsDirectory(config));
  }

  /// Restores the documents that accompany restored pins. An existing database is never replaced.
  ///
  /// @return null if no documents were restored
  public Restoration.@Nullable Restored withPins(Moment moment) throws IOException {
    if (DocumentArchive.usedIn(from.archive()).isEmpty()) {
      return null;
    }
    DocumentArchive kind = DocumentArchive.at(from.archive(), moment);
    if (kind == null) {
      warnings.accept(
          "no documents are restored, because their backup starts later; see \"pinfold backup ls\"");
    } else if (kind == DocumentArchive.SHARDED && config.shards() != null) {
      if (hasShards()) {
        warnings.accept(
            "the documents in "
                + DocumentStore.shardsDirectory(config)
                + " are kept as they are; to restore them too, use empty data directories");
      } else if (config.member() == null) {
        warnings.accept(
            "the documents are not restored yet: start all nodes, and run \"pinfold cluster restore\""
                + " with the same --config and --at");
      }
    } else if (Database.isIn(DocumentStore.localDirectory(config))) {
      warnings.accept(
          "the documents in "
              + DocumentStore.localDirectory(config)
              + " are kept as they are; to restore them, move that directory aside and run the"
              + " command with --only documents");
    } else {
      return restore(kind, moment, false);
    }
    return null;
  }

  /// Restores only the documents.
  ///
  /// @throws ProblemException `backup_missing`, `directory_not_empty`, and the errors of a restore
  public Restoration.Restored alone(Moment moment) throws IOException {
    DocumentArchive kind = DocumentArchive.at(from.archive(), moment);
    if (kind == null) {
      // The restore then explains what the backup covers.
      kind =
          DocumentArchive.usedIn(from.archive()).stream().findFirst().orElse(DocumentArchive.LOCAL);
    }
    return restore(kind, moment, false);
  }

  /// Restores the latest documents if the server keeps them in its data directory and has none.
  void ifEmpty() throws IOException, InterruptedException {
    if (!config.mongodb().enabled()
        || config.shards() != null
        || Database.isIn(DocumentStore.localDirectory(config))
        || !UnfinishedDocuments.allowsAutomatic(config)) {
      return;
    }
    DocumentArchive kind = DocumentArchive.at(from.archive(), Moment.NEWEST);
    if (kind != null) {
      Lease.awaitEnd(kind.in(from.archive()));
      Restoration.Restored restored = restore(kind, Moment.NEWEST, true);
      LoggerFactory.getLogger(DocumentRestore.class)
          .atInfo()
          .addKeyValue("moment", restored.time())
          .log("documents restored");
    }
  }

  private Restoration.Restored restore(DocumentArchive kind, Moment moment, boolean automatic)
      throws IOException {
    if (!Database.isIn(DocumentStore.localDirectory(config))) {
      UnfinishedDocuments.begin(config, automatic);
    }
    Restoration own = new Restoration(kind.in(from.archive()), from.clock(), from.progress());
    Path directory = DocumentStore.localDirectory(config);
    Restoration.Restored restored =
        switch (kind) {
          case LOCAL ->
              own.run(moment, directory, (database, _) -> check.accept(database), warnings);
          case SHARDED ->
              new LogicalRestoration(own, Catalog::idInCopy, warnings)
                  .run(moment, directory, check);
        };
    UnfinishedDocuments.end(config);
    return restored;
  }
}
