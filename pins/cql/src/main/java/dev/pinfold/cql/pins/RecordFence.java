package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.RecordLayout.Place;
import dev.pinfold.cql.pins.changes.Fence;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import java.nio.ByteBuffer;

/// Prevents a stalled coordinator from applying a record's change after its timeout.
///
/// Each attempt is conditional on the absence of a *fence*: a row in the record's partition that is
/// named after the attempt's mark. Unlike the markers of a pin's [Fence], that row is written only
/// after a timeout. It has no `json`, and its id sorts after the end of every list.
///
/// Thread-safe.
final class RecordFence {
  private static final String WRITE =
      "UPDATE registry USING TTL "
          + RegistryLog.KEPT_SECONDS
          + " SET marks = ? WHERE kind = ? AND bucket = ? AND id = ? IF marks = null";

  private final Cql cql;
  private final PreparedStatement write;

  RecordFence(Cql cql) {
    this.cql = cql;
    this.write = cql.prepare(WRITE);
  }

  /// Returns a batch that executes a conditional statement unless its attempt is fenced.
  BatchStatement guard(BoundStatement attempt, Place place, ByteBuffer mark) {
    // With an unset value, the statement only adds its condition.
    return BatchStatement.newInstance(
        DefaultBatchType.UNLOGGED, attempt, fence(place, mark).unset(0));
  }

  /// Makes the outcome of an attempt final, so that a serial read shows it.
  ///
  /// @throws ProblemException if the fence cannot be written now
  void raise(Place place, ByteBuffer mark) {
    if (Tries.decide(cql, fence(place, mark)) instanceof Decision.Unknown unknown) {
      throw new ProblemException(unknown.problem());
    }
  }

  private BoundStatement fence(Place place, ByteBuffer mark) {
    String id = Character.toString(Character.MAX_CODE_POINT) + ByteUtils.toHexString(mark);
    return write.bind(mark, place.kind(), place.bucket(), id);
  }
}
