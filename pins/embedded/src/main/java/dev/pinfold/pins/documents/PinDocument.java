package dev.pinfold.pins.documents;

import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.documents.value.ValueWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Evidence;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestPage;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requests;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// Encodes a pin as a document in the collection `pins`, with the CID as its id:
///
/// ```
/// name, type, mode, min, max, meta, expires ...    the leading request's options, see SpecFields
/// at, atNanos                                      the leading request's creation time
/// requests ["<key> kr 2 3"]                        k keyed, n not; r recursive, d direct; min, max
///          ["<key> kr3 2 3"]                       with the request's own state code
/// pages ["<name>"]                                 the older requests, see PinRecords
/// allocations ["<peer>"]                           omitted if empty
/// placements {"<peer>": {status, epoch, assigned, observed, due, attempts, error}}
/// pending ["<peer>|<lane>|<due>"]                  the work queue entries of unsettled placements
///         ["|<peer>"]                              a peer that unpins while others keep the pin
/// status, size, rootSize, updated, version
/// unallocated                                      true if allocations lists the unpinning peers
/// log                                              the newest events, see EventsDocument
/// ```
///
/// Format 5 adds the last two fields, and writes each peer as an [alias][PeerAliases].
///
/// A placement omits an epoch that equals the pin's version and times that equal its last update.
final class PinDocument {

  /// Separates the parts of an entry of the work queue; no peer's name contains it.
  static final char SEPARATOR = '|';

  static final String PAGES = "pages";

  private static final long AS_OBSERVED = Long.MIN_VALUE;

  /// The most unpinning peers to list in `allocations`. An index limits its entries per document.
  private static final int UNALLOCATED_MAX = 100;

  private static final long DUE_MAX = (1L << 48) - 1;

  private PinDocument() {}

  /// @param log the newest events
  static void write(Pin pin, String log, PeerAliases aliases, ValueWriter out) {
    out.beginObject();
    if (!pin.spec().name().isEmpty()) {
      out.name("name").string(pin.spec().name());
    }
    List<RequestRef> inline = pin.requests().inline();
    SpecFields.write(PlacementNotes.storedSpec(pin, inline), out);
    SpecFields.writeTime("at", pin.created(), out);
    if (!pin.requests().pages().isEmpty()) {
      SpecFields.writeStrings(
          PAGES, pin.requests().pages().stream().map(RequestPage::name).toList(), out);
    }
    if (!inline.isEmpty()) {
      out.name("requests").beginArray();
      for (RequestRef ref : inline) {
        out.string(ref(ref));
      }
      out.end();
    }
    // A pin that is being removed keeps its entries in the index by peer. Otherwise it would move
    // to
    // the range of the pins that are on all peers.
    boolean unallocated =
        pin.requests().isEmpty()
            && pin.allocations().isEmpty()
            && pin.spec().replicationMax() > 0
            && pin.placements().size() <= UNALLOCATED_MAX;
    List<String> indexed =
        new ArrayList<>(unallocated ? pin.placements().keySet() : pin.allocations());
    indexed.replaceAll(aliases::assign);
    SpecFields.writeStrings("allocations", indexed, out);
    if (!pin.placements().isEmpty()) {
      placements(pin, aliases, out);
    }
    if (pin.status() != PinStatus.QUEUED) {
      out.name("status").integer(pin.status().number());
    }
    if (pin.size() != 0) {
      out.name("size").integer(pin.size());
    }
    if (pin.rootSize() != 0) {
      out.name("rootSize").integer(pin.rootSize());
    }
    out.name("updated").integer(pin.updated().toEpochMilli());
    out.name("version").integer(pin.version());
    if (!log.isEmpty()) {
      out.name(EventLog.FIELD).string(log);
    }
    if (unallocated) {
      out.name("unallocated").bool(true);
    }
    out.end();
  }

  private static String ref(RequestRef ref) {
    return RequestKey.of(ref.id())
        + ' '
        + (ref.keyed() ? 'k' : 'n')
        + (ref.mode() == PinMode.RECURSIVE ? 'r' : 'd')
        + (ref.stateCode() == 0 ? "" : Integer.toString(ref.stateCode()))
        + ' '
        + ref.replicationMin()
        + ' '
        + ref.replicationMax();
  }

  /// Returns whether a placement is stored under its peer's name instead of an alias.
  static boolean hasPeerNames(ValueReader document) {
    for (ValueReader field = document.children(); field.next(); ) {
      if (field.name().equals("placements")) {
        for (ValueReader placement = field.children(); placement.next(); ) {
          if (!PeerAliases.isAlias(placement.name())) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /// Reads the member `requests`.
  static List<RequestRef> requests(ValueReader array) {
    List<RequestRef> requests = new ArrayList<>(2);
    for (ValueReader each = array.children(); each.next(); ) {
      requests.add(ref(each.string()));
    }
    return requests;
  }

  /// Returns whether an encoded request is rejected. It rarely has to parse it.
  static boolean isRejected(String request) {
    return request.endsWith(" 0") && ref(request).isRejected();
  }

  private static RequestRef ref(String text) {
    int flags = text.indexOf(' ') + 1;
    int min = text.indexOf(' ', flags) + 1;
    int max = text.indexOf(' ', min) + 1;
    return new RequestRef(
            RequestKey.parse(text.substring(0, flags - 1)),
            text.charAt(flags) == 'k',
            text.charAt(flags + 1) == 'r' ? PinMode.RECURSIVE : PinMode.DIRECT,
            Integer.parseInt(text, min, max - 1, 10),
            Integer.parseInt(text, max, text.length(), 10))
        .withStateCode(min == flags + 3 ? 0 : Integer.parseInt(text, flags + 2, min - 1, 10));
  }

  private static void placements(Pin pin, PeerAliases aliases, ValueWriter out) {
    long updated = pin.updated().toEpochMilli();
    out.name("placements").beginObject();
    List<String> pending = new ArrayList<>();
    for (Map.Entry<String, Placement> entry : pin.placements().entrySet()) {
      Placement placement = entry.getValue();
      String peer = aliases.assign(entry.getKey());
      out.name(peer).beginObject();
      out.name("status").integer(placement.status().number());
      if (placement.epoch() != pin.version()) {
        out.name("epoch").integer(placement.epoch());
      }
      long assigned = placement.assigned().toEpochMilli();
      if (assigned != updated) {
        out.name("assigned").integer(assigned);
      }
      long observed = placement.observed().toEpochMilli();
      if (observed != updated) {
        out.name("observed").integer(observed);
      }
      Instant due = placement.due();
      if (due != null && due.toEpochMilli() != observed) {
        out.name("due").integer(due.toEpochMilli());
      }
      if (due == null && !placement.status().isSettled()) {
        out.name("due").integer(-1);
      }
      if (placement.attempts() != 0) {
        out.name("attempts").integer(placement.attempts());
      }
      if (!placement.error().isEmpty()) {
        out.name("error").string(placement.error());
      }
      evidence(placement.evidence(), observed, out);
      out.end();
      if (!placement.status().isSettled()) {
        pending.add(pending(peer, placement, pin.spec().priority()));
      }
      if (placement.status().intent() == PinIntent.RELEASED && !pin.allocations().isEmpty()) {
        pending.add(leaving(peer));
      }
    }
    out.end();
    SpecFields.writeStrings("pending", pending, out);
  }

  /// The times count from `observed`, which they usually equal.
  private static void evidence(Evidence evidence, long observed, ValueWriter out) {
    Instant hashed = evidence.hashed();
    if (hashed != null) {
      out.name("hashed").integer(hashed.toEpochMilli() - observed);
    }
    Instant synced = evidence.synced();
    if (synced != null) {
      out.name("synced").integer(synced.toEpochMilli() - observed);
    }
    if (evidence.damaged()) {
      out.name("damaged").integer(1);
    }
    if (evidence.root()) {
      out.name("root").integer(1);
    }
  }

  /// Entry of the work queue: peer, lane, due time.
  private static String pending(String peer, Placement placement, Priority priority) {
    Instant due = placement.due();
    return queueEntry(peer, lane(placement, priority), due == null ? placement.observed() : due);
  }

  /// Returns an entry of a work queue. The time has eight digits in base 64 after an alias, and is
  /// hexadecimal after a name.
  static String queueEntry(String peer, char lane, Instant due) {
    if (!PeerAliases.isAlias(peer)) {
      return queue(peer, lane) + hex(due.toEpochMilli());
    }
    long millis = Math.clamp(due.toEpochMilli(), 0, DUE_MAX);
    char[] digits = new char[8];
    for (int i = digits.length - 1; i >= 0; i--, millis >>>= 6) {
      digits[i] = (char) ('0' + (millis & 63));
    }
    return queue(peer, lane) + new String(digits);
  }

  /// The index entry of a peer that has a placement but is not among the pin's allocations.
  static String leaving(String peer) {
    return SEPARATOR + peer;
  }

  /// Prefix of the entries in a lane of a peer's queue.
  static String queue(String peer, char lane) {
    return peer + SEPARATOR + lane + SEPARATOR;
  }

  /// Lanes in which placements of a status can wait.
  static char[] lanes(PlacementStatus status) {
    return switch (status) {
      case PINNED -> new char[0];
      case QUEUED -> new char[] {'0', '1', '2', '3', Lane.GIVEN_UP};
      case PINNING -> new char[] {'0', '1', '2', '3', Lane.RETRY};
      case FAILED -> new char[] {Lane.RETRY, Lane.GIVEN_UP};
      case UNPIN_QUEUED, UNPINNING -> new char[] {Lane.RELEASE};
      case UNPIN_FAILED -> new char[] {Lane.RELEASE, Lane.GIVEN_UP};
    };
  }

  /// Lane of a peer's queue in which a placement waits.
  static char lane(Placement placement, Priority priority) {
    if (placement.due() == null) {
      return Lane.GIVEN_UP;
    }
    if (placement.status().intent() == PinIntent.RELEASED) {
      return Lane.RELEASE;
    }
    if (placement.attempts() > 0) {
      return Lane.RETRY;
    }
    return (char) (Lane.FRESH + priority.ordinal());
  }

  /// The lanes of a peer's queue.
  static final class Lane {
    /// First of four lanes, by priority: work that has not failed yet.
    static final char FRESH = '0';

    /// Failed work that is retried.
    static final char RETRY = '4';

    /// Content to unpin.
    static final char RELEASE = '7';

    /// Work that was given up until somebody recovers it.
    static final char GIVEN_UP = '9';

    private Lane() {}
  }

  /// 12 hexadecimal digits that sort as the number; milliseconds fit for 8,000 years.
  private static String hex(long millis) {
    return millis >>> 48 == 0
        ? HexFormat.of().toHexDigits(millis, 12)
        : "%012x".formatted(Math.max(0, millis));
  }

  /// Decodes a pin that has no pages of requests.
  static Pin decode(Cid cid, ValueReader document, PeerAliases aliases) {
    return decode(
        cid,
        document,
        aliases,
        name -> {
          throw new IllegalStateException("unexpected page of requests " + name + " in " + cid);
        });
  }

  static Pin decode(
      Cid cid,
      ValueReader document,
      PeerAliases aliases,
      Function<String, RequestPage> pageByName) {
    List<RequestPage> pages = List.of();
    long rootSize = 0;
    SpecFields.Reader spec = new SpecFields.Reader();
    String name = "";
    List<RequestRef> requests = List.of();
    List<String> allocations = List.of();
    boolean unallocated = false;
    ValueReader placements = null;
    PinStatus status = PinStatus.QUEUED;
    long size = 0;
    long updated = 0;
    long version = 0;
    for (ValueReader member = document.children(); member.next(); ) {
      switch (member.name()) {
        case "name" -> name = member.string();
        case "requests" -> requests = requests(member);
        case PAGES -> pages = SpecFields.readStrings(member).stream().map(pageByName).toList();
        case "rootSize" -> rootSize = member.integer();
        case "allocations" -> {
          allocations = SpecFields.readStrings(member);
          allocations.replaceAll(aliases::peer);
        }
        case "unallocated" -> unallocated = true;
        case "placements" -> placements = member.children();
        case "status" -> status = PinStatus.of((int) member.integer());
        case "size" -> size = member.integer();
        case "updated" -> updated = member.integer();
        case "version" -> version = member.integer();
        default -> spec.read(member);
      }
    }
    TreeMap<String, Placement> read = new TreeMap<>();
    while (placements != null && placements.next()) {
      read.put(aliases.peer(placements.name()), placement(placements, updated, version));
    }
    Requests all = Requests.of(pages, requests);
    return PlacementNotes.fromStored(
        new Pin(
            cid,
            spec.spec(name),
            spec.made(0),
            RequestRef.leading(all.kinds()),
            all,
            unallocated ? List.of() : allocations,
            read,
            status,
            size,
            rootSize,
            Instant.ofEpochMilli(updated),
            version));
  }

  private static Placement placement(ValueReader stored, long updated, long version) {
    PlacementStatus status = PlacementStatus.QUEUED;
    long epoch = version;
    long assigned = updated;
    long observed = updated;
    long due = AS_OBSERVED;
    int attempts = 0;
    String error = "";
    Long hashed = null;
    Long synced = null;
    boolean damaged = false;
    boolean root = false;
    for (ValueReader member = stored.children(); member.next(); ) {
      switch (member.name()) {
        case "hashed" -> hashed = member.integer();
        case "synced" -> synced = member.integer();
        case "damaged" -> damaged = true;
        case "root" -> root = true;
        case "status" -> status = PlacementStatus.of((int) member.integer());
        case "epoch" -> epoch = member.integer();
        case "assigned" -> assigned = member.integer();
        case "observed" -> observed = member.integer();
        case "due" -> due = member.integer();
        case "attempts" -> attempts = (int) member.integer();
        case "error" -> error = member.string();
        default -> {}
      }
    }
    Instant next =
        status.isSettled() || due == -1
            ? null
            : Instant.ofEpochMilli(due == AS_OBSERVED ? observed : due);
    return new Placement(
        status,
        epoch,
        attempts,
        error,
        Instant.ofEpochMilli(assigned),
        Instant.ofEpochMilli(observed),
        next,
        new Evidence(
            hashed == null ? null : Instant.ofEpochMilli(observed + hashed),
            synced == null ? null : Instant.ofEpochMilli(observed + synced),
            damaged,
            root));
  }
}
