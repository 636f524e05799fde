package dev.pinfold.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.transaction.CommittedChanges;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the change feed of a local database. Its position is a commit number.
final class LocalChangeReader implements ChangeReader {
  private final Database database;
  private final long end;
  private long position;
  private @Nullable CommittedChanges next;

  LocalChangeReader(Database database, long position) {
    this.database = database;
    this.end = database.engine().lastVisibleSequence();
    this.position = position;
  }

  static LocalChangeReader at(Database database, String position) {
    if (!position.matches("[0-7]\\p{XDigit}{15}")) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_CHANGE_POSITION,
              "the change feed position is malformed or belongs to another kind of database"));
    }
    return new LocalChangeReader(database, HexFormat.fromHexDigitsToLong(position));
  }

  /// Returns a reader that is positioned after the last commit before a time.
  static LocalChangeReader since(Database database, Instant time) {
    CommittedChanges oldest = commitAfter(database, 0);
    if (oldest == null) {
      return new LocalChangeReader(database, database.sequence());
    }
    if (!oldest.time().isBefore(time)) {
      if (oldest.sequence() > 1) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.CHANGES_GONE,
                "the changes since " + time + " are no longer retained"));
      }
      return new LocalChangeReader(database, 0);
    }
    long early = oldest.sequence();
    for (long late = database.sequence(); early < late; ) {
      long middle = (early + late) >>> 1;
      CommittedChanges found = commitAfter(database, middle);
      if (found != null && found.time().isBefore(time)) {
        early = found.sequence();
      } else {
        late = middle;
      }
    }
    return new LocalChangeReader(database, early);
  }

  private static @Nullable CommittedChanges commitAfter(Database database, long sequence) {
    return database.changes(sequence, 1).stream().findFirst().orElse(null);
  }

  @Override
  public @Nullable CommittedChanges peek() {
    if (next == null && position != database.sequence()) {
      next = commitAfter(database, position);
    }
    return next;
  }

  @Override
  public void advance() {
    position = Objects.requireNonNull(next, "peek has returned no commit").sequence();
    next = null;
  }

  @Override
  public String position() {
    return HexFormat.of().toHexDigits(position);
  }

  @Override
  public boolean isCaughtUp() {
    return position >= end;
  }

  @Override
  public List<CommittedChanges> buffered() {
    return next == null ? List.of() : List.of(next);
  }
}
