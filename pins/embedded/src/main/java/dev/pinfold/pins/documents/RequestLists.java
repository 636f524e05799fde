package dev.pinfold.pins.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.IndexScan;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.RequestPage;
import dev.pinfold.pins.PinStore.Tally;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.RequestQuery.NameMatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Lists an owner's requests, newest first.
///
/// A query with CIDs reads those pins. Other queries use the index that [IndexChooser] chooses, or
/// the name index for a rare name prefix. The remaining conditions are checked on the documents.
///
/// A substring of a name is searched in the name index, which scans all of the owner's names but
/// reads no documents. If the owner has many requests, the newest documents are searched first.
final class RequestLists {

  private static final int LIMIT_MAX = 1_000;

  /// The most entries of a prefix to read before the newest documents are searched: as many as take
  /// the time of reading some hundred documents.
  private static final int FEW_MAX = 8_000;

  /// The newest documents to search for a part of a name, before the index of names.
  private static final int LOOK_MAX = 500;

  /// Reading a document takes about as long as reading this many index entries.
  private static final int ENTRIES_PER_DOCUMENT = FEW_MAX / LOOK_MAX;

  /// If one in this many documents matches, a long page is filled sooner by reading on.
  private static final int COMMON = 10;

  private final Database database;
  private final PinRecords records;

  RequestLists(Database database, PinRecords records) {
    this.records = records;
    this.database = database;
  }

  RequestPage requests(RequestQuery asked, int max, @Nullable String token) {
    RequestQuery query = simple(asked);
    if (max < 1 || max > LIMIT_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_LIMIT,
                  "the page size must be between 1 and 1000")
              .with("found", max)
              .with("allowed", LIMIT_MAX));
    }
    NewestFirstCursor.Place behind = place(token);
    try (ReadView view = database.readView()) {
      Page page = new Page(view, query, max);
      NameMatch name = query.name();
      if (!query.cids().isEmpty()) {
        page.addAll(places(view, query, behind));
      } else if (name != null
          && name.kind() != NameMatch.Kind.WHOLE
          && query.metadata().isEmpty()
          && query.tags().isEmpty()) {
        part(view, query, name, behind, page);
      } else {
        try (NewestFirstCursor newest = IndexChooser.open(view, query, behind)) {
          page.addAll(newest, Integer.MAX_VALUE);
        }
      }
      return page.end();
    }
  }

  /// The same query without a condition that every name fulfils.
  private static RequestQuery simple(RequestQuery query) {
    NameMatch name = query.name();
    return name != null && name.kind() != NameMatch.Kind.WHOLE && name.parts().isEmpty()
        ? query.withName(null)
        : query;
  }

  static String token(RequestId behind) {
    return new NewestFirstCursor.Place(behind.millis(), RequestKey.of(behind)).token();
  }

  static RequestId idIn(String token) {
    return RequestKey.parse(Objects.requireNonNull(place(token)).key());
  }

  private static NewestFirstCursor.@Nullable Place place(@Nullable String token) {
    if (token == null) {
      return null;
    }
    try {
      return NewestFirstCursor.Place.parse(token);
    } catch (IllegalArgumentException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_PAGE_TOKEN,
              "the page token is invalid; restart from the first page"),
          e);
    }
  }

  Tally count(RequestQuery asked, int max) {
    RequestQuery query = simple(asked);
    if (query.isByStatus()) {
      try (ReadView view = database.readView()) {
        return new Tally(
            IndexChooser.requests(view, query.owner(), IndexChooser.statuses(query)), true);
      }
    }
    if (IndexChooser.isDecidedByEntries(query)) {
      try (ReadView view = database.readView()) {
        int count = IndexChooser.count(view, query, max == Integer.MAX_VALUE ? max : max + 1);
        return new Tally(Math.min(count, max), count <= max);
      }
    }
    long count = 0;
    String token = null;
    do {
      int left = (int) Math.min(LIMIT_MAX, max + 1 - count);
      RequestPage page = requests(query, left, token);
      count += page.requests().size();
      token = page.next();
    } while (token != null && count <= max);
    return new Tally(Math.min(count, max), token == null && count <= max);
  }

  private List<NewestFirstCursor.Place> places(
      ReadView view, RequestQuery query, NewestFirstCursor.@Nullable Place behind) {
    TreeSet<NewestFirstCursor.Place> places = new TreeSet<>();
    for (Cid cid : query.cids()) {
      ValueReader document = view.read(DocumentPinStore.PINS, cid.toString());
      if (document == null) {
        continue;
      }
      for (RequestRef ref :
          records.decode(cid, document, view::read).requests().ofOwner(query.owner())) {
        NewestFirstCursor.Place place =
            new NewestFirstCursor.Place(ref.id().millis(), RequestKey.of(ref.id()));
        if (behind == null || place.compareTo(behind) > 0) {
          places.add(place);
        }
      }
    }
    return List.copyOf(places);
  }

  private static void part(
      ReadView view,
      RequestQuery query,
      NameMatch name,
      NewestFirstCursor.@Nullable Place behind,
      Page page) {
    if (name.kind() == NameMatch.Kind.PREFIX && isInEntries(NameMatch.lowerCase(name.text()))) {
      List<NewestFirstCursor.Place> few = few(view, query, name, behind);
      if (few != null) {
        page.addAll(few);
        return;
      }
    }
    if (searchNewest(view, query, behind, page)) {
      return;
    }
    NewestFirstCursor.Place last = page.last == null ? behind : page.last;
    while (!page.isFull()) {
      List<NewestFirstCursor.Place> named = named(view, query, name, last);
      if (named.isEmpty()) {
        return;
      }
      page.addAll(named);
      last = named.getLast();
    }
  }

  /// Searches the newest documents while matches are common, and returns whether the page is
  /// complete. A failed attempt costs at most a quarter of the scan of all names that follows it.
  private static boolean searchNewest(
      ReadView view, RequestQuery query, NewestFirstCursor.@Nullable Place behind, Page page) {
    long names = IndexChooser.requests(view, query.owner(), EnumSet.allOf(PinStatus.class));
    int round = (int) Math.min(LOOK_MAX, names / ENTRIES_PER_DOCUMENT / 4);
    if (round < Page.FIRST_READ) {
      return false;
    }
    try (NewestFirstCursor newest = IndexChooser.open(view, query, behind)) {
      for (int looked = 0; page.found.size() * COMMON >= looked; looked += round) {
        if (page.addAll(newest, round)) {
          return true;
        }
      }
    }
    return false;
  }

  /// All requests after `behind` whose names have the prefix, the newest first; null if they are so
  /// many that some are likely to be among the newest documents.
  private static @Nullable List<NewestFirstCursor.Place> few(
      ReadView view, RequestQuery query, NameMatch name, NewestFirstCursor.@Nullable Place behind) {
    List<NewestFirstCursor.Place> places = new ArrayList<>();
    try (IndexCursor cursor = names(view, query, name).open()) {
      for (int looked = 0; cursor.next(); looked++) {
        if (looked == FEW_MAX) {
          return null;
        }
        NewestFirstCursor.Place place = named(cursor);
        if (behind == null || place.compareTo(behind) > 0) {
          places.add(place);
        }
      }
    }
    places.sort(Comparator.naturalOrder());
    return places;
  }

  /// The newest requests after `behind` whose names match, from the index of names.
  private static List<NewestFirstCursor.Place> named(
      ReadView view, RequestQuery query, NameMatch name, NewestFirstCursor.@Nullable Place behind) {
    String search = name.parts().stream().max(Comparator.comparingInt(String::length)).orElse("");
    // The head is the oldest entry that is kept.
    PriorityQueue<NewestFirstCursor.Place> kept = new PriorityQueue<>(Comparator.reverseOrder());
    try (IndexCursor cursor = names(view, query, name).open()) {
      while (cursor.next()) {
        // A name that is too long for an entry may match: its document decides.
        boolean candidate = !(cursor.value(1) instanceof String text) || text.contains(search);
        if (candidate) {
          NewestFirstCursor.Place place = named(cursor);
          if (behind == null || place.compareTo(behind) > 0) {
            kept.add(place);
            if (kept.size() > LIMIT_MAX + 1) {
              kept.remove();
            }
          }
        }
      }
    }
    List<NewestFirstCursor.Place> places = new ArrayList<>(kept);
    places.sort(Comparator.naturalOrder());
    return places;
  }

  /// Index entries of the names that can match.
  private static IndexScan names(ReadView view, RequestQuery query, NameMatch name) {
    IndexScan all =
        view.entries(DocumentPinStore.REQUESTS, PinIndexes.BY_NAME).equal(query.owner());
    String search = NameMatch.lowerCase(name.text());
    return name.kind() == NameMatch.Kind.PREFIX && isInEntries(search) ? all.prefix(search) : all;
  }

  /// True if entries contain names as long as that whole.
  static boolean isInEntries(String search) {
    return DocumentPinStore.utf8(search).length <= OrderedKey.TEXT_BYTES_MAX;
  }

  private static NewestFirstCursor.Place named(IndexCursor cursor) {
    return new NewestFirstCursor.Place(((Number) cursor.value(2)).longValue(), cursor.id());
  }

  // ---- pages

  /// Collects the documents that fulfil all conditions.
  private static final class Page {
    /// The most documents that are read at a time.
    private static final int READ_MAX = 256;

    private static final int FIRST_READ = 64;

    private final ReadView view;
    private final RequestQuery query;
    private final int max;
    private final List<PinRequest> found = new ArrayList<>();
    private NewestFirstCursor.@Nullable Place last;
    private boolean more;
    private long bytes;

    /// How many documents to read next: about as much text as a page has.
    private int reading = FIRST_READ;

    Page(ReadView view, RequestQuery query, int max) {
      this.view = view;
      this.query = query;
      this.max = max;
    }

    boolean isFull() {
      return more;
    }

    /// @return whether the page is full, or the list is at its end
    boolean addAll(NewestFirstCursor newest, int lookMax) {
      int looked = 0;
      // First as many as may suffice, then more and more at a time.
      int step = Math.min(max + 1, FIRST_READ);
      while (looked < lookMax) {
        List<NewestFirstCursor.Place> places = new ArrayList<>();
        NewestFirstCursor.Place place = null;
        while (places.size() < step && (place = newest.next()) != null) {
          places.add(place);
        }
        addAll(places);
        looked += places.size();
        if (more || place == null) {
          return true;
        }
        step = Math.min(2 * step, 256);
      }
      return false;
    }

    void addAll(Collection<NewestFirstCursor.Place> places) {
      List<NewestFirstCursor.Place> ordered = List.copyOf(places);
      for (int from = 0; from < ordered.size() && !more; ) {
        List<NewestFirstCursor.Place> some =
            ordered.subList(from, Math.min(ordered.size(), from + reading));
        List<@Nullable ValueReader> documents =
            view.read(
                DocumentPinStore.REQUESTS,
                some.stream().map(NewestFirstCursor.Place::key).toList());
        long read = 1;
        for (int i = 0; i < some.size() && !more; i++) {
          ValueReader document = documents.get(i);
          read += document == null ? 0 : document.size();
          add(some.get(i), document);
        }
        from += some.size();
        long fitting = PinStore.PAGE_BYTES * (long) some.size() / read;
        reading = (int) Math.clamp(fitting, 1, Math.min(READ_MAX, 4L * reading));
      }
    }

    private void add(NewestFirstCursor.Place place, @Nullable ValueReader document) {
      if (document != null) {
        PinRequest request = RequestDocument.decode(RequestKey.parse(place.key()), document);
        if (query.matches(request)) {
          if (found.size() == max || bytes >= PinStore.PAGE_BYTES) {
            more = true;
            return;
          }
          found.add(request);
          bytes += SpecFields.bytes(document, request.spec());
        }
      }
      last = place;
    }

    RequestPage end() {
      if (!more || found.isEmpty()) {
        return new RequestPage(found, null);
      }
      return new RequestPage(found, token(found.getLast().id()));
    }
  }
}
