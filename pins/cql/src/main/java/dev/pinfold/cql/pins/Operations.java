package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.Operation;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The claims on operation ids, in the table `operations`.
///
/// An id is claimed before its command is decided, independently of the CID. The outcome is stored
/// in the pin's partition. The node that claimed an id releases it if the command is rejected.
final class Operations {

  private final Cql cql;
  private final PreparedStatement claim;
  private final PreparedStatement read;
  private final PreparedStatement giveBack;

  Operations(Cql cql) {
    this.cql = cql;
    this.claim =
        cql.prepare(
            "INSERT INTO operations (owner, id, hash, cid, at) VALUES (?, ?, ?, ?, ?)"
                + " IF NOT EXISTS");
    this.read = cql.prepare("SELECT hash, cid, at FROM operations WHERE owner = ? AND id = ?");
    this.giveBack =
        cql.prepare("DELETE FROM operations WHERE owner = ? AND id = ? IF cid = ? AND at = ?");
  }

  /// The result of a claim.
  sealed interface Claimed {

    /// The id belongs to this command.
    ///
    /// @param at time of the first claim
    /// @param made whether this attempt made the claim, and no other one
    record Claim(Instant at, boolean made) implements Claimed {}

    /// The id was used for another command.
    record Reused() implements Claimed {}

    /// Another claim was released since, or this one may still arrive. To be retried, which finds a
    /// late claim.
    record Again(Problem problem) implements Claimed {}
  }

  /// Claims an id, unless it is taken.
  BoundStatement claiming(Operation operation, Cid cid, Instant at) {
    return claim.bind(
        operation.owner(),
        operation.id(),
        ByteBuffer.wrap(operation.hash()),
        ByteBuffer.wrap(cid.bytes()),
        at);
  }

  /// Interprets the decision on [#claiming].
  Claimed claimed(Operation operation, Cid cid, Instant at, Decision decision) {
    return switch (decision) {
      case Decision.Applied _ -> new Claimed.Claim(at, true);
      case Decision.Refused _ -> found(operation, cid, busy(operation));
      case Decision.Unknown(Problem problem) -> found(operation, cid, problem);
    };
  }

  private Claimed found(Operation operation, Cid cid, Problem otherwise) {
    Row row = cql.serial(read.bind(operation.owner(), operation.id()));
    if (row == null) {
      return new Claimed.Again(otherwise);
    }
    return Objects.equals(row.getByteBuffer("hash"), ByteBuffer.wrap(operation.hash()))
            && Objects.equals(row.getByteBuffer("cid"), ByteBuffer.wrap(cid.bytes()))
        ? new Claimed.Claim(Objects.requireNonNull(row.getInstant("at")), false)
        : new Claimed.Reused();
  }

  /// The CIDs of claimed operations, with null for unclaimed ids.
  List<@Nullable Cid> cids(List<Operation> operations) {
    List<List<Row>> rows =
        cql.all(operations.stream().map(each -> read.bind(each.owner(), each.id())).toList());
    List<@Nullable Cid> cids = new ArrayList<>(rows.size());
    rows.forEach(found -> cids.add(found.isEmpty() ? null : PinRows.cid(found.getFirst())));
    return cids;
  }

  private static Problem busy(Operation operation) {
    return Problem.of(
            Problem.Kind.BUSY,
            ErrorCodes.OPERATION_BUSY,
            "The operation id could not be claimed because of concurrent requests; retry the operation.")
        .with("operation", operation.id());
  }

  /// Releases a claim, unless it has changed.
  BoundStatement freeing(int owner, String id, Cid cid, Instant at) {
    return giveBack.bind(owner, id, ByteBuffer.wrap(cid.bytes()), at);
  }

  static Problem reused(Operation operation) {
    return Problem.of(
            Problem.Kind.CONFLICT,
            ErrorCodes.OPERATION_REUSED,
            "the operation id was already used for a different request")
        .with("operation", operation.id());
  }
}
