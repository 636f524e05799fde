package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import dev.pinfold.cql.pins.lists.ListWrites;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.rules.Change;
import dev.pinfold.pins.state.StateJson;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the earlier versions of requests that share a pin. A pin's former state contains only its
/// leading request, and [ChangeHistory] needs all of them.
///
/// A version never changes, so its row is also correct if the change that wrote it was aborted. The
/// rows expire, and are in the partitions `$request/ID` of the table `registry`, newest first. For
/// a pin with many requests, `$edits/CID/NUMBER` lists those that a change may have edited.
///
/// Thread-safe.
record FormerRequests(Cql cql) {
  private static final String READ =
      "SELECT json FROM registry WHERE kind = ? AND bucket = ? AND id >= ? LIMIT 1";

  private static final String EDITS = "SELECT id FROM registry WHERE kind = ? AND bucket = ?";
  private static final int MANY_REQUESTS = 16;

  /// Returns whether [#edited] covers the next change of a pin.
  static boolean tracksEdits(Pin pin) {
    return pin.requests().size() >= MANY_REQUESTS;
  }

  /// Adds the writes that must be durable before a change is decided.
  ///
  /// @param stored returns a request as it was before the change
  ListWrites extend(
      ListWrites writes,
      Change change,
      Function<RequestId, @Nullable PinRequest> stored,
      long number) {
    Pin before = change.before();
    Pin after = change.after();
    if (before == null || before.requests().size() < 2) {
      return writes;
    }
    List<@Nullable PinRequest> former = new ArrayList<>(change.removed());
    change.put().forEach(request -> former.add(stored.apply(request.id())));
    RequestId lead = after == null ? null : after.lead();
    if (lead != null && !lead.equals(before.lead())) {
      // It may be the only request when it changes next.
      former.add(stored.apply(lead));
    }
    List<Statement<?>> puts = new ArrayList<>(writes.puts());
    for (PinRequest request : former) {
      if (request != null) {
        // The rules remove a marker without reading it, so its first version is unknown.
        long since = request.id().isMarker() ? 0 : request.version();
        puts.add(
            cql.prepare(RegistryLog.INSERT)
                .bind(
                    partition(request.id()),
                    (short) 0,
                    key(since),
                    ByteBuffer.wrap(StateJson.write(request)),
                    number,
                    RegistryLog.KEPT_SECONDS));
      }
    }
    if (tracksEdits(before)) {
      for (PinRequest request : change.put()) {
        if (before.requests().find(request.id()) != null) {
          puts.add(
              cql.prepare(RegistryLog.INSERT)
                  .bind(
                      edits(before.cid(), number),
                      (short) 0,
                      request.id().toString(),
                      ByteBuffer.allocate(0),
                      number,
                      RegistryLog.KEPT_SECONDS));
        }
      }
    }
    return new ListWrites(puts, writes.deletions(), writes.placed());
  }

  /// Returns the existing requests that a change, or an aborted one with its number, has written.
  Set<RequestId> edited(Cid cid, long number) {
    Set<RequestId> ids = new HashSet<>();
    for (Row row : cql.rows(cql.prepare(EDITS).bind(edits(cid, number), (short) 0))) {
      ids.add(RequestId.parse(Objects.requireNonNull(row.getString("id"))).orElseThrow());
    }
    return ids;
  }

  private static String edits(Cid cid, long number) {
    return "$edits/" + cid + "/" + number;
  }

  /// Returns the last kept state of a request up to a version of its pin, or null.
  @Nullable PinRequest find(RequestId id, long version) {
    Row row = cql.one(cql.prepare(READ).bind(partition(id), (short) 0, key(version)));
    return row == null
        ? null
        : StateJson.read(
            ByteUtils.getArray(Objects.requireNonNull(row.getByteBuffer("json"))),
            PinRequest.class);
  }

  private static String partition(RequestId id) {
    return "$request/" + id;
  }

  private static String key(long version) {
    return HexFormat.of().toHexDigits(~version);
  }
}
