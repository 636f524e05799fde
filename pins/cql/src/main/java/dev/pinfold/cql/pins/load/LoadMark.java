package dev.pinfold.cql.pins.load;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.pins.Share;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The row in `facts` that keeps servers out of a keyspace until a bulk load has finished.
///
/// @param number the timestamp of the load's rows, which also identifies the load
/// @param shares the number of machines
/// @param source a hash of their input; 0 for one machine
/// @param writing a bit for each share that may have written rows
/// @param done a bit for each share that has written all its rows
public record LoadMark(long number, int shares, int source, BigInteger writing, BigInteger done) {

  private static final String NAME = "load";

  static LoadMark start(long number, LoadOptions options) {
    int source = options.share().isWhole() ? 0 : options.source().hashCode();
    return new LoadMark(number, options.share().count(), source, BigInteger.ZERO, BigInteger.ZERO);
  }

  /// Returns whether the options are those of a share of this load.
  boolean matches(LoadOptions options) {
    return shares == options.share().count() && source == start(number, options).source();
  }

  /// Returns whether another load can take the place of this one.
  boolean isReplaceable() {
    return shares == 1 && writing.signum() == 0;
  }

  LoadMark withWriting(Share share) {
    return new LoadMark(number, shares, source, writing.setBit(share.index()), done);
  }

  LoadMark withDone(Share share) {
    return new LoadMark(number, shares, source, writing, done.setBit(share.index()));
  }

  /// Rejects a keyspace that has an unfinished load. A server calls this after it has acquired its
  /// writer id, and a load looks for writers after it has set the mark, so one sees the other.
  ///
  /// @throws ProblemException `load_unfinished`
  public static void requireNone(Cql cql) {
    if (read(cql) != null) {
      throw unfinished();
    }
  }

  static ProblemException unfinished() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.CONFLICT,
            ErrorCodes.LOAD_UNFINISHED,
            "a bulk load into this keyspace has not finished: wait for it, resume it with the same"
                + " command and data directory, or drop the keyspace and create it again"));
  }

  static @Nullable LoadMark read(Cql cql) {
    Row row = cql.serial(cql.prepare("SELECT value FROM facts WHERE name = ?").bind(NAME));
    ByteBuffer value = row == null ? null : row.getByteBuffer("value");
    if (value == null) {
      return null;
    }
    long number = value.getLong();
    BigInteger any = BigInteger.valueOf(value.get());
    return value.hasRemaining()
        ? new LoadMark(number, value.getInt(), value.getInt(), bits(value), bits(value))
        : new LoadMark(number, 1, 0, any, BigInteger.ZERO);
  }

  private static BigInteger bits(ByteBuffer value) {
    byte[] bytes = new byte[value.getShort()];
    value.get(bytes);
    return new BigInteger(bytes);
  }

  /// Sets this mark, and returns false if the keyspace has another one than `expected`.
  boolean replace(Cql cql, @Nullable LoadMark expected) {
    BoundStatement write =
        expected == null
            ? cql.prepare("INSERT INTO facts (name, value) VALUES (?, ?) IF NOT EXISTS")
                .bind(NAME, bytes())
            : cql.prepare("UPDATE facts SET value = ? WHERE name = ? IF value = ?")
                .bind(bytes(), NAME, expected.bytes());
    return cql.decide(write).orThrow();
  }

  /// Changes the mark of a load atomically.
  ///
  /// @return the new mark, or null if the load has none
  static @Nullable LoadMark update(Cql cql, long number, UnaryOperator<LoadMark> change) {
    for (LoadMark mark = read(cql); mark != null; mark = read(cql)) {
      if (mark.number() != number) {
        throw unfinished();
      }
      LoadMark next = change.apply(mark);
      if (next.bytes().equals(mark.bytes()) || next.replace(cql, mark)) {
        return next;
      }
    }
    return null;
  }

  /// Removes this mark. Idempotent.
  void remove(Cql cql) {
    BoundStatement delete =
        cql.prepare("DELETE FROM facts WHERE name = ? IF value = ?").bind(NAME, bytes());
    if (!cql.decide(delete).orThrow() && read(cql) != null) {
      throw unfinished();
    }
  }

  private ByteBuffer bytes() {
    ByteBuffer bytes =
        ByteBuffer.allocate(32 + shares / 4).putLong(number).put((byte) writing.signum());
    if (shares > 1) {
      bytes.putInt(shares).putInt(source);
      Stream.of(writing, done)
          .map(BigInteger::toByteArray)
          .forEach(bits -> bytes.putShort((short) bits.length).put(bits));
    }
    return bytes.flip();
  }
}
