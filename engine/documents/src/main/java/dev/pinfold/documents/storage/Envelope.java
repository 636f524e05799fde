package dev.pinfold.documents.storage;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The trailer of a journal entry. It identifies the entry and its predecessor.
///
/// ```
/// database:8 branch:8 number:8 first:8 last:8 time:8 before:4 checksum:4 kind:1 least:1 version:1
/// ```
///
/// It is appended to the last value that the entry writes: the record of its last commit, or the
/// catalog's record of the journal. It therefore needs no extra write, and the database always
/// contains the trailer of its last entry.
///
/// @param version of the format it was written in
/// @param least the lowest format version that can read the entry
/// @param database the identity of the database
/// @param branch the entry's timeline; see [Store#continuesHere]
/// @param number the entry's number, one more than its predecessor's
/// @param first the first commit in it
/// @param last the last commit in it, `first - 1` if it has none
/// @param time in milliseconds since 1970; it never decreases
/// @param before the checksum of the entry before, 0 for the first one
/// @param checksum of all the rest of the entry
public record Envelope(
    int version,
    int least,
    Kind kind,
    long database,
    long branch,
    long number,
    long first,
    long last,
    long time,
    int before,
    int checksum) {

  /// What an entry is for. The codes are on disk: never reused.
  public enum Kind {
    /// Commits.
    COMMITS(1),
    /// What can be computed from commits, written again.
    HOUSEKEEPING(2),
    /// All later entries may use a later format of the database.
    FORMAT(3),
    /// Starts a new timeline, because what followed the previous entry was lost or rolled back.
    BRANCH(4);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    private static Kind of(int code) {
      for (Kind kind : values()) {
        if (kind.code == code) {
          return kind;
        }
      }
      throw damaged("has the unknown kind " + code);
    }
  }

  /// The format that this code writes, and the last one it can read.
  static final int VERSION = 1;

  /// The version of an entry whose database has verified derived data. Its layout is that of
  /// version 1. Earlier releases read it and write version 1 again, so the last entry reveals a
  /// rollback.
  private static final int VERIFIED = 2;

  static final int BYTES = 59;

  private static final int CHECKSUM = 52;

  private static final byte[] KEY = {0x60};

  /// The key of the catalog's record of the journal: the envelope of the last entry without
  /// commits.
  static byte[] key() {
    return KEY.clone();
  }

  /// The envelope of the next entry, without its checksum.
  public Envelope next(Kind next, long firstCommit, long lastCommit, long now) {
    return new Envelope(
        VERSION,
        VERSION,
        next,
        database,
        branch,
        number + 1,
        firstCommit,
        lastCommit,
        Math.max(time, now),
        checksum,
        0);
  }

  /// Returns whether no earlier release had written since the derived data was last verified.
  public boolean isVerified() {
    return version >= VERIFIED;
  }

  /// Returns this envelope with the mark of [#isVerified].
  public Envelope asVerified() {
    return new Envelope(
        VERIFIED, least, kind, database, branch, number, first, last, time, before, checksum);
  }

  /// The same in another branch.
  public Envelope in(long other) {
    return new Envelope(
        version, least, kind, database, other, number, first, last, time, before, checksum);
  }

  /// What stands before the first entry of a database.
  public static Envelope beforeFirst(long database, long lastCommit) {
    return new Envelope(
        VERSION, VERSION, Kind.HOUSEKEEPING, database, 0, 0, lastCommit + 1, lastCommit, 0, 0, 0);
  }

  /// Whether this entry may be applied where `earlier` was the last one.
  boolean follows(Envelope earlier) {
    return database == earlier.database
        && number == earlier.number + 1
        && before == earlier.checksum
        && (kind == Kind.BRANCH || (branch == earlier.branch && first == earlier.last + 1));
  }

  /// Whether both are of the same entry.
  boolean isSame(Envelope other) {
    return number == other.number && checksum == other.checksum && branch == other.branch;
  }

  /// Writes it at the end of an entry, with the checksum of all.
  ///
  /// @param b the entry, from `at` to `end`
  Envelope seal(byte[] b, int at, int end) {
    ByteBuffer out = ByteBuffer.wrap(b, end - BYTES, BYTES);
    out.putLong(database).putLong(branch).putLong(number);
    out.putLong(first).putLong(last).putLong(time).putInt(before).putInt(0);
    out.put((byte) kind.code).put((byte) least).put((byte) version);
    int sum = checksum(b, at, end);
    out.putInt(end - BYTES + CHECKSUM, sum);
    return new Envelope(
        version, least, kind, database, branch, number, first, last, time, before, sum);
  }

  private static int checksum(byte[] b, int at, int end) {
    int place = end - BYTES + CHECKSUM;
    CRC32C sum = new CRC32C();
    sum.update(b, at, place - at);
    sum.update(b, place + Integer.BYTES, end - place - Integer.BYTES);
    return (int) sum.getValue();
  }

  /// Whether there is an envelope of a database at the end of some bytes.
  boolean isOfSameDatabase(byte[] b, int at, int end) {
    return end - at >= BYTES && ByteBuffer.wrap(b).getLong(end - BYTES) == database;
  }

  /// Reads the envelope of an entry.
  ///
  /// @throws ProblemException `journal_newer`, `journal_damaged`
  static Envelope read(byte[] b, int at, int end) {
    if (end - at < BYTES) {
      throw damaged("has no valid trailer");
    }
    Envelope envelope = decode(b, end - BYTES);
    if (envelope.checksum != checksum(b, at, end)) {
      throw damaged("does not match its checksum");
    }
    return envelope;
  }

  /// Reads the envelope at the end of a value, whose entry is not there any more.
  ///
  /// @throws ProblemException `journal_newer`, `journal_damaged`
  static Envelope read(byte[] value) {
    if (value.length < BYTES) {
      throw damaged("has no valid trailer");
    }
    return decode(value, value.length - BYTES);
  }

  private static Envelope decode(byte[] b, int at) {
    int least = b[at + BYTES - 2] & 0xFF;
    if (least > VERSION) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.JOURNAL_NEWER,
                  "a journal entry has format "
                      + least
                      + ", but this version supports formats up to "
                      + VERSION
                      + "; upgrade Pinfold")
              .with("found", least)
              .with("known", VERSION));
    }
    ByteBuffer in = ByteBuffer.wrap(b, at, BYTES);
    return new Envelope(
        b[at + BYTES - 1] & 0xFF,
        least,
        Kind.of(b[at + BYTES - 3]),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getInt(),
        in.getInt());
  }

  static ProblemException damaged(String how) {
    return new ProblemException(
        Problem.of(Problem.Kind.CORRUPT, ErrorCodes.JOURNAL_DAMAGED, "a journal entry " + how));
  }
}
