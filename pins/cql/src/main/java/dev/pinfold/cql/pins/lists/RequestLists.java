package dev.pinfold.cql.pins.lists;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.rows.Columns;
import dev.pinfold.cql.pins.rows.EntryValidator;
import dev.pinfold.cql.pins.rows.Found;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.RequestPage;
import dev.pinfold.pins.PinStore.Tally;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.RequestQuery.NameMatch;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Queries an owner's requests, newest first.
///
/// The most selective condition determines the index. In order of preference, these are: CIDs, the
/// rarest exact name, metadata entry or tag, uncommon priorities, and statuses. Without any of
/// them, the query scans all of the owner's requests. Each result is validated against the current
/// request and the whole query, so the cost of a substring search grows with the number of requests
/// scanned.
final class RequestLists {

  private static final int LIMIT_MAX = 1_000;

  /// Number of entries read in one step.
  private static final int LOOK_MIN = 16;

  private static final int LOOK_MAX = 512;

  /// Number of entries read to compare the lengths of lists.
  private static final int SHORT = 100;

  private static final int AHEAD_MAX = 16;

  /// Number of entries that [#exceeds] validates.
  private static final int SAMPLE = 200;

  /// Number of entries per slice that [#exceeds] reads in one step.
  private static final int COUNT_STEP = 4_096;

  private final SlicedList lists;
  private final CheckedLists checked;
  private final EntryValidator witness;
  private final BooleanSupplier isWhole;

  /// @param isWhole whether the lists by tag and priority have all requests
  RequestLists(
      SlicedList lists, CheckedLists checked, EntryValidator witness, BooleanSupplier isWhole) {
    this.lists = lists;
    this.checked = checked;
    this.witness = witness;
    this.isWhole = isWhole;
  }

  /// Requests by id, with null for missing ones.
  List<@Nullable PinRequest> requests(List<RequestId> ids) {
    List<SlicedList.Hint> hints =
        lists.at(
            ids.stream()
                .map(id -> new SlicedList.Spot(Entries.all(id.owner()), Entries.place(id)))
                .toList());
    Map<RequestId, PinRequest> found = new HashMap<>();
    for (CheckedLists.Checked entry : checked.check(hints)) {
      PinRequest request = entry.found().request();
      if (request != null && entry.holds()) {
        found.put(request.id(), request);
      }
    }
    List<@Nullable PinRequest> requests = new ArrayList<>(ids.size());
    ids.forEach(id -> requests.add(found.get(id)));
    return requests;
  }

  RequestPage requests(RequestQuery asked, int max, @Nullable String token) {
    if (max < 1 || max > LIMIT_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_LIMIT,
                  "the page size must be from 1 to 1000")
              .with("found", max)
              .with("allowed", LIMIT_MAX));
    }
    RequestQuery query = simple(asked);
    Page page = new Page(query, max, from(query), to(query, token));
    if (query.cids().isEmpty()) {
      page.fill(leading(query, page.from, page.to));
    } else {
      page.fillFromPins();
    }
    return page.end();
  }

  /// Removes conditions that every request fulfils.
  private static RequestQuery simple(RequestQuery asked) {
    NameMatch name = asked.name();
    RequestQuery query =
        name != null && name.kind() != NameMatch.Kind.WHOLE && name.text().isEmpty()
            ? asked.withName(null)
            : asked;
    return query.statuses().size() == PinStatus.values().length
        ? query.withStatuses(Set.of())
        : query;
  }

  /// @param countsOfOwner number of requests of the owner, by status number
  Tally count(RequestQuery asked, int max, long[] countsOfOwner) {
    RequestQuery query = simple(asked);
    if (query.isByStatus()) {
      long count = 0;
      for (PinStatus status :
          query.statuses().isEmpty() ? EnumSet.allOf(PinStatus.class) : query.statuses()) {
        count += countsOfOwner[status.number()];
      }
      return new Tally(count, true);
    }
    if (max > SAMPLE && Arrays.stream(countsOfOwner).sum() > max && exceeds(query, max)) {
      return new Tally(max, false);
    }
    long count = 0;
    String token = null;
    do {
      int some = Math.clamp(max + 1L - count, 1, LIMIT_MAX);
      RequestPage page = requests(query, some, token);
      count += page.requests().size();
      token = page.next();
    } while (token != null && count <= max);
    return new Tally(Math.min(count, max), count <= max);
  }

  /// Checks whether more than `max` requests match, without reading the pin of each.
  ///
  /// It reads a quarter more than `max` entries and validates a random sample of them. If at most
  /// `max` of the entries match, the whole sample does with a probability below 0.8^200, or 10^-19.
  ///
  /// @return false if the requests must be counted one by one
  private boolean exceeds(RequestQuery query, int max) {
    if (!query.cids().isEmpty()) {
      return false;
    }
    Place from = from(query);
    Place end = to(query, null);
    List<ListKey> leading = leading(query, from, end);
    long needed = max + max / 4L + 1;
    List<SlicedList.Hint> sample = new ArrayList<>(SAMPLE);
    long seen = 0;
    Place previous = null;
    while (end != null && from.compareTo(end) < 0 && seen < needed) {
      SlicedList.Block block = lists.readOnce(leading, from, end, COUNT_STEP);
      for (SlicedList.Hint hint : block.hints()) {
        if (!hint.entry().place().equals(previous)) {
          previous = hint.entry().place();
          // Reservoir sampling.
          long index = ThreadLocalRandom.current().nextLong(++seen);
          if (sample.size() < SAMPLE) {
            sample.add(hint);
          } else if (index < SAMPLE) {
            sample.set((int) index, hint);
          }
        }
      }
      end = block.covered();
    }
    return seen >= needed
        && checked.check(sample).stream()
            .map(entry -> entry.found().request())
            .allMatch(request -> request != null && query.matches(request));
  }

  // ---- the range

  private static Place from(RequestQuery query) {
    Instant after = query.after();
    return after == null || after.isBefore(Instant.EPOCH)
        ? Place.FIRST
        : Place.before(Entries.position(after) + 1);
  }

  private static Place to(RequestQuery query, @Nullable String token) {
    Place end = Place.END;
    Instant before = query.before();
    if (before != null) {
      long position = Entries.position(before);
      end = Place.before(before.isAfter(Instant.ofEpochMilli(position)) ? position + 1 : position);
    }
    return token == null ? end : Place.min(end, Entries.place(parse(token)));
  }

  static String token(RequestId id) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(Columns.bytes(id).array());
  }

  static RequestId parse(String token) {
    Problem invalid =
        Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_PAGE_TOKEN, "invalid page token");
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(token);
    } catch (IllegalArgumentException e) {
      throw new ProblemException(invalid, e);
    }
    if (bytes.length != 2 * Long.BYTES) {
      throw new ProblemException(invalid);
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    RequestId id = new RequestId(new UUID(buffer.getLong(), buffer.getLong()));
    if (!token(id).equals(token)) {
      throw new ProblemException(invalid);
    }
    return id;
  }

  // ---- the choice of the index

  private List<ListKey> leading(RequestQuery query, Place from, Place to) {
    int owner = query.owner();
    List<ListKey> conditions = conditions(query);
    if (!conditions.isEmpty()) {
      return List.of(shortest(conditions, from, to));
    }
    boolean areFew = !query.priorities().isEmpty() && !query.priorities().contains(Priority.NORMAL);
    if (areFew && isWhole.getAsBoolean()) {
      return query.priorities().stream()
          .map(priority -> Entries.priority(owner, priority))
          .toList();
    }
    if (!query.statuses().isEmpty()) {
      return query.statuses().stream().map(status -> Entries.status(owner, status)).toList();
    }
    return List.of(Entries.all(owner));
  }

  /// Lists of which each has all requests of a query.
  private List<ListKey> conditions(RequestQuery query) {
    List<ListKey> conditions = new ArrayList<>();
    String name = query.wholeName();
    if (name != null) {
      conditions.add(Entries.name(query.owner(), name));
    }
    query
        .metadata()
        .forEach((key, value) -> conditions.add(Entries.metadata(query.owner(), key, value)));
    if (!query.tags().isEmpty() && isWhole.getAsBoolean()) {
      query.tags().forEach(tag -> conditions.add(Entries.tag(query.owner(), tag)));
    }
    return conditions;
  }

  /// The shortest of some lists in the range, estimated from a few entries.
  private ListKey shortest(List<ListKey> some, Place from, Place to) {
    ListKey best = some.getFirst();
    if (some.size() == 1) {
      return best;
    }
    int least = Integer.MAX_VALUE;
    for (ListKey list : some) {
      SlicedList.Block block = lists.read(List.of(list), from, to, SHORT, 1);
      // A block may be short because slices are.
      int entries = block.covered() == null ? block.hints().size() : SHORT;
      if (entries < least) {
        best = list;
        least = entries;
      }
      if (least <= LOOK_MIN) {
        break;
      }
    }
    return best;
  }

  // ---- pages

  /// Collects a page of matching requests.
  private final class Page {
    private final RequestQuery query;
    private final int max;
    private final Place from;
    private final Place to;
    private final List<PinRequest> found = new ArrayList<>();
    private boolean more;
    private long length;

    Page(RequestQuery query, int max, Place from, Place to) {
      this.query = query;
      this.max = max;
      this.from = from;
      this.to = to;
    }

    void fill(List<ListKey> leading) {
      int limit = Math.clamp(max + 1L, LOOK_MIN, LOOK_MAX);
      int ahead = 1;
      Place end = to;
      while (end != null && from.compareTo(end) < 0 && !more) {
        SlicedList.Block block = lists.read(leading, from, end, limit, ahead);
        List<SlicedList.Hint> hints = block.hints();
        for (int i = 0; i < hints.size() && !more; i += LOOK_MAX) {
          add(checked.check(hints.subList(i, Math.min(hints.size(), i + LOOK_MAX))));
        }
        end = block.covered();
        limit = Math.min(LOOK_MAX, 2 * limit);
        ahead = hints.isEmpty() ? Math.min(AHEAD_MAX, 2 * ahead) : 1;
      }
    }

    private void add(List<CheckedLists.Checked> entries) {
      for (CheckedLists.Checked entry : entries) {
        PinRequest request = entry.found().request();
        // Whichever list it was found in, its current state decides.
        if (request != null && query.matches(request)) {
          add(request);
        }
      }
    }

    private void add(PinRequest request) {
      // A request that changed its status is possibly in both lists.
      if (more || (!found.isEmpty() && found.getLast().id().equals(request.id()))) {
        return;
      }
      if (found.size() == max || length >= PinStore.PAGE_BYTES) {
        more = true;
      } else {
        found.add(request);
        length += request.spec().textLength();
      }
    }

    /// Finds the requests through the pins of their CIDs.
    void fillFromPins() {
      List<Cid> cids = List.copyOf(new LinkedHashSet<>(query.cids()));
      TreeMap<RequestId, Cid> own = new TreeMap<>(Collections.reverseOrder());
      for (Found of : witness.look(Collections.nCopies(cids.size(), null), cids)) {
        if (of.pin() != null) {
          for (RequestRef ref : of.pin().requests().ofOwner(query.owner())) {
            Place place = Entries.place(ref.id());
            if (place.compareTo(from) >= 0 && place.compareTo(to) < 0) {
              own.put(ref.id(), of.pin().cid());
            }
          }
        }
      }
      List<RequestId> ids = List.copyOf(own.keySet());
      List<Cid> on = List.copyOf(own.values());
      for (int i = 0; i < ids.size() && !more; i += LOOK_MAX) {
        int end = Math.min(ids.size(), i + LOOK_MAX);
        for (Found of : witness.look(ids.subList(i, end), on.subList(i, end))) {
          if (of.request() != null && query.matches(of.request())) {
            add(of.request());
          }
        }
      }
    }

    RequestPage end() {
      return new RequestPage(List.copyOf(found), more ? token(found.getLast().id()) : null);
    }
  }
}
