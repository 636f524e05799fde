package dev.pinfold.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes [exports][Export] to an archive that several servers share. They take turns with its
/// [Lease].
///
/// Not thread-safe.
public final class ExportWriter {

  private static final String FILE = "export";

  private final Archive archive;
  private final Duration length;
  private final InstantSource clock;

  /// Also used by the thread that renews it.
  @GuardedBy("this")
  private final Lease lease;

  /// Creates a writer that does not hold the lease yet.
  ///
  /// @param holder a name that no other running server has
  /// @param length the duration of the lease
  public ExportWriter(Archive archive, String holder, Duration length, InstantSource clock) {
    this.archive = archive;
    this.length = length;
    this.clock = clock;
    this.lease = new Lease(archive, holder, length, clock);
  }

  /// Checks that the archive is unused or belongs to a database. Writes nothing.
  ///
  /// @throws ProblemException `backup_of_another_database`
  public void requireOwn(String database) {
    String owner = archive.database();
    if (owner != null && !owner.equals(database)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.BACKUP_OF_ANOTHER_DATABASE,
              archive.location()
                  + " contains the backups of another keyspace or database: choose another"
                  + " location. A restored keyspace also needs a new one"));
    }
  }

  /// Assigns an unused archive to a database.
  ///
  /// @throws ProblemException `backup_of_another_database`
  public void claim(String database) {
    if (!database.equals(archive.database())) {
      requireOwn(database);
      archive.claim(database);
    }
  }

  /// Assigns the archive to a database and acquires the lease.
  ///
  /// @throws ProblemException `backup_in_use`, `backup_of_another_database`
  public Turn takeTurn(String database) {
    archive.claim(database);
    return takeTurn();
  }

  Turn takeTurn() {
    renew();
    return new Turn();
  }

  private synchronized void renew() {
    lease.take(() -> {});
  }

  private synchronized void release() {
    lease.release();
  }

  /// The time during which this writer holds the lease and renews it in the background.
  public final class Turn implements AutoCloseable {
    private final PeriodicTask renewal;
    private volatile @Nullable ProblemException lost;

    private Turn() {
      Duration every = length.dividedBy(3);
      renewal =
          new PeriodicTask(
              "backup-lease",
              () -> {
                renew();
                return every;
              },
              failure -> {
                // Any other failure of the archive also fails the export's own requests.
                if (failure instanceof ProblemException e
                    && e.problem().kind() == Problem.Kind.BUSY) {
                  lost = e;
                }
                return every;
              });
      renewal.startAfter(every);
    }

    /// Writes an export. It is listed only when all of it is durable.
    ///
    /// @param content passes the export's bytes, in pieces, to its argument
    /// @throws ProblemException `backup_in_use` if another server has taken the lease
    public Export write(long change, long pins, Consumer<Consumer<byte[]>> content) {
      Instant began = now();
      try (Hold _ = new Hold(archive, clock)) {
        ChunkWriter upload = new ChunkWriter(archive, FILE);
        content.accept(piece -> {
          requireHeld();
          upload.add(piece);
        });
        upload.flush();
        Instant ended = now();
        renew();
        byte[] chunks = upload.list();
        Export export =
            new Export(Export.nextNumber(archive), began, ended, change, pins, upload.bytes());
        archive.put(export.name(), chunks);
        return export;
      }
    }

    /// Throws `backup_in_use` if another server has taken the lease.
    public void requireHeld() {
      ProblemException loss = lost;
      if (loss != null) {
        throw loss;
      }
    }

    public boolean isLost() {
      return lost != null;
    }

    private Instant now() {
      return Instant.ofEpochMilli(clock.millis());
    }

    /// Releases the lease.
    @Override
    public void close() {
      renewal.stop();
      renewal.join();
      release();
    }
  }
}
