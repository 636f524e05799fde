package dev.pinfold.pins.documents;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.PinPage;
import dev.pinfold.pins.PinStore.PinScan;
import dev.pinfold.pins.PinsetEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Reads work queues and scans, which follow the store's own key order.
final class Lists {

  private static final Path GONE = Path.parse(EventsDocument.GONE);

  /// How many pins of a queue are read at a time: each may have much metadata.
  private static final int WORK_READ = 64;

  /// Deletions per transaction. Many more would lock the whole collection of pins.
  private static final int FORGET_BATCH = 500;

  private final Database database;
  private final PeerAliases aliases;
  private final PinRecords records;

  Lists(Database database, PeerAliases aliases, PinRecords records) {
    this.records = records;
    this.database = database;
    this.aliases = aliases;
  }

  // ---- scans

  List<PinScan> scan(int parts) {
    ReadView view = database.readView();
    AtomicInteger open = new AtomicInteger(parts);
    List<PinScan> scans = new ArrayList<>(parts);
    for (int i = 0; i < parts; i++) {
      int from = (int) ((long) ReadView.SLOTS * i / parts);
      int to = (int) ((long) ReadView.SLOTS * (i + 1) / parts);
      scans.add(new Scan(view, view.scan(DocumentPinStore.PINS, from, to, null), open));
    }
    return scans;
  }

  /// A part of the pins of a view; the last part closes the view.
  private final class Scan implements PinScan {
    private final ReadView view;
    private final DocumentCursor cursor;
    private final AtomicInteger open;
    private boolean closed;

    Scan(ReadView view, DocumentCursor cursor, AtomicInteger open) {
      this.view = view;
      this.cursor = cursor;
      this.open = open;
    }

    @Override
    public @Nullable Pin next() {
      return cursor.next() ? current() : null;
    }

    private Pin current() {
      return records.decode(Cid.parse(cursor.id()), cursor.read(), view::read);
    }

    @Override
    public @Nullable PinsetEntry nextEntry() {
      if (!cursor.next()) {
        return null;
      }
      PinsetEntry entry = StoredEntry.read(cursor.id(), cursor.read(), aliases);
      return entry == null ? PinsetEntry.of(current()) : entry;
    }

    @Override
    public void close() {
      if (!closed) {
        closed = true;
        cursor.close();
        if (open.decrementAndGet() == 0) {
          view.close();
        }
      }
    }
  }

  List<Pin> page(@Nullable Cid after, int max) {
    List<Pin> pins = new ArrayList<>();
    try (ReadView view = database.readView();
        DocumentCursor cursor =
            view.scan(DocumentPinStore.PINS, after == null ? null : after.toString())) {
      while (pins.size() < max && cursor.next()) {
        pins.add(records.decode(Cid.parse(cursor.id()), cursor.read(), view::read));
      }
    }
    return pins;
  }

  // ---- queues

  /// @param only the peer whose placements count; null for all peers
  PinPage unsettled(
      @Nullable String only, Set<PlacementStatus> statuses, int max, @Nullable String token) {
    byte[] behind = position(token);
    List<Pin> pins = new ArrayList<>();
    long bytes = 0;
    byte[] last = {};
    try (ReadView view = database.readView()) {
      for (Queue queue : queues(view, statuses)) {
        if (only != null && !queue.peer().equals(only)) {
          continue;
        }
        try (IndexCursor cursor =
            view.entries(DocumentPinStore.PINS, PinIndexes.BY_PENDING)
                .prefix(queue.prefix())
                .behind(behind)
                .open()) {
          while (cursor.next()) {
            ValueReader document =
                Objects.requireNonNull(view.read(DocumentPinStore.PINS, cursor.id()));
            Pin pin = records.decode(Cid.parse(cursor.id()), document, view::read);
            // A pin has an entry for each of its peers: it is listed for the first that matches.
            if (queue.peer().equals(first(pin, only, statuses))) {
              if (pins.size() == max || bytes >= PinStore.PAGE_BYTES) {
                return new PinPage(pins, token(last));
              }
              pins.add(pin);
              bytes += SpecFields.bytes(document, pin.spec());
              last = cursor.position();
            }
          }
        }
      }
    }
    return new PinPage(pins, null);
  }

  /// A lane of a peer's queue, and the prefix of its entries.
  private record Queue(String peer, String prefix) {}

  /// Lanes in which placements of these statuses can wait, in the order of the index. Peers without
  /// such placements are left out.
  private List<Queue> queues(ReadView view, Set<PlacementStatus> statuses) {
    Set<Queue> queues = new HashSet<>();
    FormatStage stage = FormatStage.of(view);
    CounterSet.PLACEMENTS.forEach(
        view,
        aliases,
        (peer, counts) -> {
          for (PlacementStatus status : statuses) {
            if (counts[status.number()] > 0) {
              for (char lane : PinDocument.lanes(status)) {
                queueNames(stage, peer)
                    .forEach(name -> queues.add(new Queue(peer, PinDocument.queue(name, lane))));
              }
            }
          }
        });
    List<Queue> ordered = new ArrayList<>(queues);
    ordered.sort((a, b) ->
        Arrays.compareUnsigned(
            DocumentPinStore.utf8(a.prefix()), DocumentPinStore.utf8(b.prefix())));
    return ordered;
  }

  /// Returns the forms of a peer that its queue entries can have, the older one first.
  private List<String> queueNames(FormatStage stage, String peer) {
    return switch (stage) {
      case OLD -> List.of(peer);
      case CONVERTING -> aliases.forms(peer);
      case CONVERTED -> List.of(aliases.find(peer));
    };
  }

  static byte @Nullable [] position(@Nullable String token) {
    if (token == null) {
      return null;
    }
    try {
      return Base64.getUrlDecoder().decode(token);
    } catch (IllegalArgumentException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_PAGE_TOKEN,
              "the page token is invalid; restart from the first page"),
          e);
    }
  }

  static String token(byte[] position) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(position);
  }

  private static String first(Pin pin, @Nullable String only, Set<PlacementStatus> statuses) {
    for (Map.Entry<String, Placement> entry : pin.placements().entrySet()) {
      if ((only == null || only.equals(entry.getKey()))
          && statuses.contains(entry.getValue().status())) {
        return entry.getKey();
      }
    }
    return "";
  }

  List<Pin> work(String peer, PinIntent intent, Instant now, int max) {
    List<Pin> work = new ArrayList<>();
    try (ReadView view = database.readView()) {
      List<String> names = queueNames(FormatStage.of(view), peer);
      char first = intent == PinIntent.HELD ? PinDocument.Lane.FRESH : PinDocument.Lane.RELEASE;
      char last = intent == PinIntent.HELD ? PinDocument.Lane.RETRY : PinDocument.Lane.RELEASE;
      for (char lane = first; lane <= last && work.size() < max; lane++) {
        List<String> ids = new ArrayList<>();
        for (String name : names) {
          try (IndexCursor cursor =
              view.entries(DocumentPinStore.PINS, PinIndexes.BY_PENDING)
                  .prefix(PinDocument.queue(name, lane))
                  .atMost(PinDocument.queueEntry(name, lane, now))
                  .open()) {
            while (work.size() + ids.size() < max && cursor.next()) {
              ids.add(cursor.id());
            }
          }
        }
        for (int from = 0; from < ids.size(); from += WORK_READ) {
          List<String> some = ids.subList(from, Math.min(ids.size(), from + WORK_READ));
          List<@Nullable ValueReader> documents = view.read(DocumentPinStore.PINS, some);
          for (int i = 0; i < some.size(); i++) {
            ValueReader document = Objects.requireNonNull(documents.get(i));
            work.add(records.decode(Cid.parse(some.get(i)), document, view::read).abridged());
          }
        }
      }
    }
    return work;
  }

  boolean isIdle(String peer) {
    try (ReadView view = database.readView()) {
      return queueNames(FormatStage.of(view), peer).stream().allMatch(name -> isIdle(view, name));
    }
  }

  private static boolean isIdle(ReadView view, String name) {
    try (IndexCursor cursor =
        view.entries(DocumentPinStore.PINS, PinIndexes.BY_PENDING)
            .atLeast(PinDocument.queue(name, PinDocument.Lane.FRESH))
            .lessThan(PinDocument.queue(name, PinDocument.Lane.GIVEN_UP))
            .open()) {
      return !cursor.next();
    }
  }

  List<PinRequest> due(Instant by, int max) {
    List<PinRequest> due = new ArrayList<>();
    try (ReadView view = database.readView();
        IndexCursor cursor =
            view.entries(DocumentPinStore.REQUESTS, PinIndexes.BY_EXPIRY)
                .atMost(SpecFields.millis(by))
                .open()) {
      while (due.size() < max && cursor.next()) {
        String id = cursor.id();
        PinRequest request =
            RequestDocument.decode(
                RequestKey.parse(id),
                Objects.requireNonNull(view.read(DocumentPinStore.REQUESTS, id)));
        // The index has milliseconds only.
        if (!Objects.requireNonNull(request.spec().expireAt()).isAfter(by)) {
          due.add(request);
        }
      }
    }
    return due;
  }

  int forget(Instant before, int max) {
    int forgotten = forget(DocumentPinStore.OPERATIONS, before, max);
    return forgotten + forget(DocumentPinStore.EVENTS, before, max - forgotten);
  }

  private int forget(String collection, Instant before, int max) {
    int forgotten = 0;
    try (ReadView view = database.readView();
        IndexCursor cursor =
            view.entries(collection, PinIndexes.BY_TIME)
                .lessThan(SpecFields.millis(before))
                .open()) {
      List<String> old = new ArrayList<>();
      while (forgotten < max && cursor.next()) {
        old.add(cursor.id());
        if (old.size() == Math.min(FORGET_BATCH, max - forgotten)) {
          forgotten += delete(collection, old, before);
          old.clear();
        }
      }
      return forgotten + (old.isEmpty() ? 0 : delete(collection, old, before));
    }
  }

  private int delete(String collection, List<String> ids, Instant before) {
    boolean events = collection.equals(DocumentPinStore.EVENTS);
    Access access = database.access();
    for (String id : ids) {
      access.writes(collection, id);
      if (events) {
        access.writes(DocumentPinStore.PINS, id);
      }
    }
    return database.transact(
        access,
        transaction -> {
          int deleted = 0;
          for (String id : ids) {
            if (events
                ? deleteEvents(transaction, id, before)
                : transaction.delete(collection, id)) {
              deleted++;
            }
          }
          return deleted;
        });
  }

  /// Deletes the events of a removed pin, unless the pin has returned and continues them.
  private static boolean deleteEvents(DatabaseTransaction transaction, String id, Instant before) {
    byte[] gone = transaction.get(DocumentPinStore.EVENTS, id, GONE);
    if (gone == null || Long.parseLong(new String(gone, UTF_8)) >= SpecFields.millis(before)) {
      return false;
    }
    if (!EventLog.in(transaction.read(DocumentPinStore.PINS, id)).isEmpty()) {
      transaction.remove(DocumentPinStore.EVENTS, id, GONE);
      return false;
    }
    return transaction.delete(DocumentPinStore.EVENTS, id);
  }
}
