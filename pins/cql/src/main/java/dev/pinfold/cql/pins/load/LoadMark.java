package dev.pinfold.cql.pins.load;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The row in `facts` that keeps servers out of a keyspace until a bulk load has finished.
///
/// @param number the timestamp of the load's rows, which also identifies the load
/// @param writing whether the load may have written rows. Until then another load can replace it.
public record LoadMark(long number, boolean writing) {

  private static final String NAME = "load";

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
    return value == null ? null : new LoadMark(value.getLong(), value.get() != 0);
  }

  /// Sets this mark. Idempotent.
  ///
  /// @throws ProblemException `load_unfinished` if the keyspace has another mark than `expected`
  void replace(Cql cql, @Nullable LoadMark expected) {
    change(
        cql,
        expected == null
            ? cql.prepare("INSERT INTO facts (name, value) VALUES (?, ?) IF NOT EXISTS")
                .bind(NAME, bytes())
            : cql.prepare("UPDATE facts SET value = ? WHERE name = ? IF value = ?")
                .bind(bytes(), NAME, expected.bytes()),
        this);
  }

  /// Removes this mark. Idempotent.
  void remove(Cql cql) {
    change(
        cql,
        cql.prepare("DELETE FROM facts WHERE name = ? IF value = ?").bind(NAME, bytes()),
        null);
  }

  private static void change(Cql cql, BoundStatement statement, @Nullable LoadMark wanted) {
    if (!cql.decide(statement).orThrow() && !Objects.equals(read(cql), wanted)) {
      throw unfinished();
    }
  }

  private ByteBuffer bytes() {
    return ByteBuffer.allocate(Long.BYTES + 1).putLong(number).put((byte) (writing ? 1 : 0)).flip();
  }
}
