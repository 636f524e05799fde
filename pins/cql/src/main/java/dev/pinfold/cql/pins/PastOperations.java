package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.changes.FeedReader;
import dev.pinfold.cql.pins.lists.Entries;
import dev.pinfold.cql.pins.lists.ExpiryQueues;
import dev.pinfold.cql.pins.lists.Forgettable;
import dev.pinfold.cql.pins.lists.Lists;
import dev.pinfold.cql.pins.lists.Place;
import dev.pinfold.cql.pins.rows.PrimaryRowReader;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PastOperation;
import dev.pinfold.pins.PinStore.OperationPage;
import dev.pinfold.pins.PinStore.PinChange;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Lists recorded operations in time order. Their ids come from the retention queue, and their
/// outcomes from the pins' partitions.
final class PastOperations {

  private static final int LOOK_MAX = 64;

  private final Cql cql;
  private final Operations operations;
  private final OperationClaims claims;
  private final PrimaryRowReader truth;
  private final Lists lists;
  private final Numbers numbers;

  PastOperations(
      Cql cql,
      Operations operations,
      OperationClaims claims,
      PrimaryRowReader truth,
      Lists lists,
      Numbers numbers) {
    this.cql = cql;
    this.operations = operations;
    this.claims = claims;
    this.truth = truth;
    this.lists = lists;
    this.numbers = numbers;
  }

  /// See [dev.pinfold.pins.MovablePinStore#installOperations].
  void install(List<PastOperation> past) {
    long moment = numbers.moment();
    List<Statement<?>> puts = new ArrayList<>();
    for (PastOperation each : past) {
      puts.addAll(lists.forgettable(done(each), moment));
    }
    cql.write(puts);
    past.forEach(claims::remember);
  }

  private static Forgettable done(PastOperation past) {
    return new Forgettable.Done(
        past.operation().owner(), past.operation().id(), past.cid(), past.at());
  }

  /// See [dev.pinfold.pins.MovablePinStore#operations].
  OperationPage page(Instant since, int max, @Nullable String token) {
    Place from = token == null ? Place.before(Entries.position(since)) : place(token);
    List<PastOperation> found = new ArrayList<>();
    long bytes = 0;
    while (from != null) {
      ExpiryQueues.Noted noted = lists.noted(from, Math.min(LOOK_MAX, max + 1));
      for (PastOperation past : read(noted.done())) {
        if (found.size() == max || bytes >= MemoryPool.batchBytes()) {
          return new OperationPage(found, token(Entries.forget(done(past)).place()));
        }
        found.add(past);
        bytes += past.heapBytes();
      }
      from = noted.next();
    }
    return new OperationPage(found, null);
  }

  /// Passes the operation of each change that has one to an action, with the change's number.
  void forEach(List<FeedReader.Entry> changes, ObjLongConsumer<PastOperation> action) {
    Map<Forgettable.Done, Long> numbered = new LinkedHashMap<>();
    List<PinChange> unrecorded = new ArrayList<>();
    for (FeedReader.Entry entry : changes) {
      PinChange change = entry.change();
      String id = entry.payload().operation();
      if (id == null) {
        unrecorded.add(change);
      } else if (!id.isEmpty()) {
        numbered.put(
            new Forgettable.Done(entry.payload().owner(), id, change.cid(), change.at()),
            change.number());
      }
    }
    numbered.putAll(search(unrecorded));
    for (PastOperation past : read(List.copyOf(numbered.keySet()))) {
      action.accept(past, Objects.requireNonNull(numbered.get(done(past))));
    }
  }

  /// Finds the operations of changes in the queue. A change has the time of its operation's claim.
  private Map<Forgettable.Done, Long> search(List<PinChange> changes) {
    NavigableMap<Instant, Map<Cid, Long>> byTime = new TreeMap<>();
    changes.forEach(change ->
        byTime
            .computeIfAbsent(change.at(), _ -> new HashMap<>())
            .put(change.cid(), change.number()));
    Map<Forgettable.Done, Long> found = new HashMap<>();
    Place from = byTime.isEmpty() ? null : Place.before(Entries.position(byTime.firstKey()));
    while (from != null && from.position() <= Entries.position(byTime.lastKey())) {
      ExpiryQueues.Noted noted = lists.noted(from, Entries.PARTS * LOOK_MAX);
      for (Forgettable.Done each : noted.done()) {
        found.computeIfAbsent(each, _ -> byTime.getOrDefault(each.at(), Map.of()).get(each.cid()));
      }
      from = noted.next();
    }
    return found;
  }

  /// Reads the outcomes of queued operations, and omits those without one.
  private List<PastOperation> read(List<Forgettable.Done> queued) {
    List<PrimaryRowReader.Wanted> wanted = new ArrayList<>();
    for (Forgettable.Done each : queued) {
      Operation operation = new Operation(each.owner(), each.operation(), new byte[0]);
      wanted.add(new PrimaryRowReader.Wanted(each.cid(), Set.of(), operation));
    }
    List<PrimaryRowReader.Seen> seen = truth.read(wanted);
    List<PastOperation> found = new ArrayList<>();
    for (int i = 0; i < seen.size(); i++) {
      PrimaryRowReader.First first = seen.get(i).first();
      if (first != null && first.at().equals(queued.get(i).at())) {
        found.add(past(queued.get(i), first));
      }
    }
    return found;
  }

  /// See [dev.pinfold.pins.PinStore#outcomesOf].
  ///
  /// The claims name the pins of the operations, whose rows have the outcomes. A claim without an
  /// outcome belongs to a command in progress, or to a failed one.
  List<@Nullable Outcome> outcomesOf(List<Operation> past) {
    List<@Nullable Cid> cids = operations.cids(past);
    List<PrimaryRowReader.Wanted> wanted = new ArrayList<>();
    for (int i = 0; i < past.size(); i++) {
      Cid cid = cids.get(i);
      if (cid != null) {
        wanted.add(new PrimaryRowReader.Wanted(cid, Set.of(), past.get(i)));
      }
    }
    Iterator<PrimaryRowReader.Seen> seen = truth.read(wanted).iterator();
    List<@Nullable Outcome> outcomes = new ArrayList<>(past.size());
    for (int i = 0; i < past.size(); i++) {
      PrimaryRowReader.First first = cids.get(i) == null ? null : seen.next().first();
      outcomes.add(first == null ? null : OperationClaims.repeat(past.get(i), first));
    }
    return outcomes;
  }

  private static PastOperation past(Forgettable.Done done, PrimaryRowReader.First first) {
    byte[] hash = new byte[first.hash().remaining()];
    first.hash().duplicate().get(hash);
    return new PastOperation(
        new Operation(done.owner(), done.operation(), hash),
        done.at(),
        done.cid(),
        new Outcome.Done(first.done().pin(), first.done().request(), false));
  }

  // ---- page tokens: the start of the next page

  private static String token(Place place) {
    ByteBuffer bytes = ByteBuffer.allocate(8 + place.id().remaining());
    bytes.putLong(place.position()).put(place.id().duplicate());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  private static Place place(String token) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(token));
      if (bytes.remaining() >= 8) {
        return new Place(bytes.getLong(), bytes.slice());
      }
    } catch (IllegalArgumentException _) {
      // Reported below.
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_PAGE_TOKEN,
                "invalid page token: it was not issued for this list")
            .with("token", token));
  }
}
