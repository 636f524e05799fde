package dev.pinfold.cql.pins.rows;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads pins from their own rows, the primary data. Only conditional writes change them.
///
/// One statement reads all rows of a CID, so they are from the same change. Pages of requests are
/// immutable, and are read separately unless they are cached.
///
/// Safe for use by many threads.
public final class PrimaryRowReader implements EntryValidator {

  /// Maximum number of requests in one statement: engines limit the rows it may name.
  private static final int REQUESTS_MAX = 64;

  private final Cql cql;
  private final PinRows rows;
  private final RecentPins recent;

  public PrimaryRowReader(Cql cql, PinRows rows, RecentPins recent) {
    this.cql = cql;
    this.rows = rows;
    this.recent = recent;
  }

  // ---- pins

  public @Nullable Pin pin(Cid cid) {
    Row row = cql.one(rows.read(cid, List.of(RowKey.OF_PIN)));
    return row == null ? null : rows.stored(cid, row).pin();
  }

  /// Pins in the order of `cids`, with null for missing ones.
  public List<@Nullable Pin> pins(List<Cid> cids) {
    List<@Nullable Pin> pins = new ArrayList<>(cids.size());
    for (Seen seen : read(cids.stream().map(cid -> new Wanted(cid, Set.of(), null)).toList())) {
      pins.add(seen.stored().pin());
    }
    return pins;
  }

  @Override
  public Stored recent(Cid cid) {
    return recent.get(cid);
  }

  /// Returns the state of each changed pin as of its last change or later, from the cache if
  /// possible.
  public Map<Cid, Stored> since(List<PinStore.PinChange> changes) {
    Map<Cid, Stored> states = new HashMap<>();
    Set<Cid> unread = new LinkedHashSet<>();
    for (PinStore.PinChange change : changes) {
      if (states.computeIfAbsent(change.cid(), recent::get).number() < change.number()) {
        unread.add(change.cid());
      }
    }
    Iterator<Seen> seen =
        read(unread.stream().map(cid -> new Wanted(cid, Set.of(), null)).toList()).iterator();
    unread.forEach(cid -> states.put(cid, seen.next().stored()));
    return states;
  }

  @Override
  public List<Found> look(List<? extends @Nullable RequestId> ids, List<Cid> cids) {
    List<Wanted> wanted = new ArrayList<>(cids.size());
    for (int i = 0; i < cids.size(); i++) {
      RequestId id = ids.get(i);
      wanted.add(new Wanted(cids.get(i), id == null ? Set.of() : Set.of(id), null));
    }
    List<Found> found = new ArrayList<>(cids.size());
    List<Seen> seen = read(wanted);
    for (int i = 0; i < cids.size(); i++) {
      RequestId id = ids.get(i);
      Stored stored = seen.get(i).stored();
      PinRequest request = id == null ? null : seen.get(i).request(id);
      found.add(new Found(request, stored.pin(), stored.number()));
    }
    return found;
  }

  // ---- pins with their requests and operations

  /// Rows of a CID to read.
  ///
  /// @param requests other than the leading one
  /// @param operation to read the outcome of
  public record Wanted(Cid cid, Collection<RequestId> requests, @Nullable Operation operation) {}

  /// The rows of a CID.
  ///
  /// @param requests the requested ones that do not lead
  /// @param first outcome of the operation, or null
  public record Seen(Stored stored, Map<RequestId, PinRequest> requests, @Nullable First first) {

    /// A request on the pin, if it leads or was read; else null.
    public @Nullable PinRequest request(RequestId id) {
      PinRequest lead = stored.lead(id);
      return lead == null ? requests.get(id) : lead;
    }
  }

  /// The first outcome of an operation.
  ///
  /// @param at time of the claim
  public record First(ByteBuffer hash, Instant at, Outcome.Done done) {}

  public List<Seen> read(List<Wanted> wanted) {
    List<BoundStatement> statements = new ArrayList<>(wanted.size());
    for (Wanted each : wanted) {
      List<RowKey> keys = new ArrayList<>();
      keys.add(RowKey.OF_PIN);
      each.requests().forEach(id -> keys.add(RowKey.request(id)));
      Operation operation = each.operation();
      if (operation != null) {
        keys.add(RowKey.done(PinRows.DONE_PIN, operation.owner(), operation.id()));
        keys.add(RowKey.done(PinRows.DONE_REQUEST, operation.owner(), operation.id()));
      }
      statements.add(rows.read(each.cid(), keys));
    }
    List<List<Row>> answers = cql.all(statements);
    List<Seen> seen = new ArrayList<>(wanted.size());
    for (int i = 0; i < wanted.size(); i++) {
      Cid cid = wanted.get(i).cid();
      seen.add(seen(cid, answers.get(i)));
      recent.add(cid, seen.getLast().stored());
    }
    return seen;
  }

  /// A pin with all its requests, in their order.
  public record Whole(Pin pin, List<PinRequest> requests) {}

  /// Reads pins with all their requests; null for a pin whose version has changed since.
  public List<@Nullable Whole> whole(List<Pin> pins) {
    List<Wanted> wanted = new ArrayList<>(pins.size());
    for (Pin pin : pins) {
      parts(ids(pin)).forEach(part -> wanted.add(new Wanted(pin.cid(), part, null)));
    }
    Iterator<Seen> seen = read(wanted).iterator();
    List<@Nullable Whole> all = new ArrayList<>(pins.size());
    for (Pin pin : pins) {
      List<PinRequest> requests = new ArrayList<>(pin.requests().size());
      Pin stored = null;
      boolean unchanged = true;
      for (List<RequestId> part : parts(ids(pin))) {
        Seen now = seen.next();
        stored = now.stored().pin();
        unchanged &= stored != null && stored.version() == pin.version();
        part.stream().map(now::request).filter(Objects::nonNull).forEach(requests::add);
      }
      all.add(
          stored != null && unchanged && requests.size() == stored.requests().size()
              ? new Whole(stored, requests)
              : null);
    }
    return all;
  }

  private static List<RequestId> ids(Pin pin) {
    return pin.requests().stream().map(RequestRef::id).toList();
  }

  /// Splits the requests of a pin into groups for one statement each; at least one group, which may
  /// be empty.
  public static List<List<RequestId>> parts(List<RequestId> ids) {
    List<List<RequestId>> parts = new ArrayList<>();
    for (int from = 0; from == 0 || from < ids.size(); from += REQUESTS_MAX) {
      parts.add(ids.subList(from, Math.min(ids.size(), from + REQUESTS_MAX)));
    }
    return parts;
  }

  private Seen seen(Cid cid, List<Row> answer) {
    Stored stored = Stored.NOTHING;
    Row donePin = null;
    Row doneRequest = null;
    List<Row> requestRows = new ArrayList<>();
    for (Row row : answer) {
      switch (row.getByte("part")) {
        case PinRows.PIN -> stored = rows.stored(cid, row);
        case PinRows.REQUEST -> requestRows.add(row);
        case PinRows.DONE_PIN -> donePin = row;
        case PinRows.DONE_REQUEST -> doneRequest = row;
        default -> throw new IllegalStateException("unexpected row of part " + row.getByte("part"));
      }
    }
    Map<RequestId, PinRequest> requests = new HashMap<>();
    Pin pin = stored.pin();
    for (Row row : requestRows) {
      RequestId id = PinRows.id(Objects.requireNonNull(row.getByteBuffer("key")));
      if (pin != null && pin.requests().find(id) != null) {
        requests.put(id, PinRows.request(id, cid, row, pin.statusOf(id)));
      }
    }
    return new Seen(stored, requests, donePin == null ? null : first(cid, donePin, doneRequest));
  }

  private First first(Cid cid, Row pinRow, @Nullable Row requestRow) {
    PinRequest request =
        requestRow == null
            ? null
            : PinRows.request(
                PinRows.id(Objects.requireNonNull(requestRow.getByteBuffer("request_id"))),
                cid,
                requestRow,
                PinStatus.of(requestRow.getByte("status")));
    return new First(
        Objects.requireNonNull(pinRow.getByteBuffer("op_hash")),
        Objects.requireNonNull(pinRow.getInstant("op_at")),
        new Outcome.Done(rows.stored(cid, pinRow).pin(), request, true));
  }
}
