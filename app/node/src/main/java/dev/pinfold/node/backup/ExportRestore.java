package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.Verification;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.Check;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.documents.Database;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.UnfinishedRestore;
import dev.pinfold.pinbackup.KeyspacePoint;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.state.Revocations;
import dev.pinfold.pins.state.StateImport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Restores the backup of a keyspace into the configured store, which must be empty.
///
/// @param share what this machine restores
/// @param check whether to check the restored store before it may be served
/// @param progress receives the number of lines read so far; may throw to cancel
/// @param warnings receives a message for each damaged backup that is skipped
public record ExportRestore(
    NodeConfig config,
    Share share,
    RestoreMark.Role role,
    boolean check,
    LongConsumer progress,
    Consumer<String> warnings) {

  /// The result of a restore.
  public record Restored(KeyspacePoint point, long pins) {}

  /// Returns whether a restore with this configuration is from the backup of a keyspace.
  public static boolean applies(NodeConfig config) {
    if (config.store() == StoreKind.CQL) {
      return true;
    }
    try (Archive archive = Archives.open(Objects.requireNonNull(config.backup()))) {
      return !Export.list(archive).isEmpty();
    } catch (ProblemException _) {
      // The other kind of restore reports this failure, after it has marked the data directory.
      return false;
    }
  }

  /// Returns the latest restore point up to `moment` whose objects are all intact. They are read
  /// before anything is restored, because a partly restored store accepts no other export.
  public static KeyspacePoint choose(Archive archive, Moment moment, Consumer<String> warnings)
      throws IOException {
    return choose(archive, moment, warnings, point -> point.open(archive));
  }

  /// Opens the lines of a restore point that the caller needs.
  private interface Needed {
    InputStream open(KeyspacePoint point) throws IOException;
  }

  private static KeyspacePoint choose(
      Archive archive, Moment moment, Consumer<String> warnings, Needed needed) throws IOException {
    List<Export> candidates = Export.upTo(archive, moment);
    for (int i = 0; ; i++) {
      Export export = candidates.get(i);
      try (InputStream in = needed.open(new KeyspacePoint(export, export.ended()))) {
        in.transferTo(OutputStream.nullOutputStream());
        return KeyspacePoint.after(export, archive, moment, warnings);
      } catch (ProblemException e) {
        if (e.problem().kind() != Problem.Kind.CORRUPT || i + 1 == candidates.size()) {
          throw e;
        }
        warnings.accept("skipping the backup of " + export.ended() + ": " + e.problem().message());
      }
    }
  }

  /// Runs the restore. No server starts on the store from now until a restore succeeds. The data
  /// directory must be mounted.
  ///
  /// @param withDocuments whether the caller restores the documents next
  public Restored run(Moment moment, boolean withDocuments) throws IOException {
    keepServersOut();
    try (Archive archive = Archives.open(Objects.requireNonNull(config.backup()))) {
      KeyspacePoint point = choose(archive, moment, warnings, each -> each.open(archive, share));
      requireNewest(point, archive, moment);
      requireReached(point, moment);
      Revocations revocations =
          share.index() == 0 ? revocationsAfter(point, archive, moment) : new Revocations();
      try (Backends backends = backends();
          InputStream in = point.open(archive, share)) {
        Backend into =
            config.store() == StoreKind.CQL
                ? backends.cqlToLoad("the backup of " + point.export().ended(), null, share, true)
                : backends.configured();
        Runnable finish =
            () -> {
              check(into, backends);
              revocations.apply(into.registry(), warnings);
              if (withDocuments) {
                markDocuments(archive, moment, into);
              }
            };
        long pins = StateImport.run(in, into, share, progress, warnings, finish, role).pins();
        UnfinishedRestore.end(config);
        return new Restored(point, pins);
      }
    }
  }

  /// The other shares do not read this one's objects, so they would restore the damaged backup.
  private void requireNewest(KeyspacePoint point, Archive archive, Moment moment) {
    if (share.isWhole()) {
      return;
    }
    Export newest = Export.upTo(archive, moment).getFirst();
    if (!newest.ended().equals(point.export().ended())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              ErrorCodes.BACKUP_DAMAGED,
              "the backup of "
                  + newest.ended()
                  + " is damaged: stop all shares, create the keyspace again, and restore an earlier time with --to"));
    }
  }

  /// The archive may grow between the starts of two shares, which would then restore different
  /// times.
  private void requireReached(KeyspacePoint point, Moment moment) {
    Instant next = point.time().plusMillis(1);
    if (!share.isWhole() && moment.atMost(next).equals(next)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.USAGE,
                  "the backup ends before that time: give all shares its end with --to")
              .with("end", point.time()));
    }
  }

  private Revocations revocationsAfter(KeyspacePoint point, Archive archive, Moment moment)
      throws IOException {
    Revocations revocations = new Revocations();
    KeyspacePoint last =
        moment.equals(Moment.NEWEST)
            ? point
            : choose(archive, Moment.NEWEST, warnings, each -> each.openRecords(archive));
    if (last.time().isAfter(point.time())) {
      try (InputStream in = last.openRecords(archive)) {
        revocations.add(in, last.complete());
      }
    }
    return revocations;
  }

  private void markDocuments(Archive archive, Moment moment, Backend into) {
    try {
      new DocumentRestore(config, new Restoration(archive), _ -> {}, warnings)
          .markPending(moment, "", into.registry());
    } catch (IOException e) {
      throw BackupRestore.failed(e);
    }
  }

  private void keepServersOut() throws IOException {
    if (config.store() != StoreKind.CQL) {
      UnfinishedRestore.begin(config, UnfinishedRestore.Source.EXPORT);
      return;
    }
    try (Backends backends = backends()) {
      StateImport.begin(
          share.isWhole() ? backends.configured() : backends.cqlToLoad("", null, share, true));
    } catch (ProblemException e) {
      // The bulk load of an earlier attempt keeps them out already.
      if (!e.problem().code().equals(ErrorCodes.LOAD_UNFINISHED)) {
        throw e;
      }
    }
  }

  private Backends backends() {
    return new Backends(config, new NodeMetrics(), Clock.systemUTC());
  }

  private void check(Backend restored, Backends backends) {
    Database database = backends.database();
    if (check && database != null) {
      Verification.check(database, progress);
    } else if (check && restored.pins() instanceof CqlPinStore keyspace) {
      keyspace.awaitSettled();
      keyspace.check().run(0, Integer.MAX_VALUE, false, ExportRestore::fail, progress::accept);
    }
  }

  private static void fail(Check.Finding finding) {
    throw new ProblemException(
        Problem.of(
            Problem.Kind.CORRUPT,
            ErrorCodes.BACKUP_INCONSISTENT,
            "the restored keyspace failed its consistency check: " + finding));
  }
}
