package dev.pinfold.cql.pins.lists;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.PinPage;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The work queues of peers: one list per peer and lane, ordered by due time.
final class PeerQueues {

  private static final int LOOK_MIN = 32;
  private static final int LOOK_MAX = 256;
  private static final int AHEAD_MAX = 16;

  /// How often a lane is read from its first place.
  private static final Duration WHOLE_EVERY = Duration.ofMinutes(1);

  /// Changes this recent may still be in flight, so their entries may yet become valid.
  private static final long UNDER_WAY_MILLIS = 60_000;

  private static final int BEGINNINGS_MAX = 10_000;

  /// Where the work of a lane begins. What is before it was done, and its deleted entries are still
  /// there for hours: a queue that is asked every second must not go over them each time.
  ///
  /// @param since when the lane was read from its first place, by the monotonic clock
  private record Beginning(Place place, long since) {}

  private final SlicedList lists;
  private final CheckedLists checked;
  private final KnownWork knownWork;

  @GuardedBy("beginnings")
  private final Map<ListKey, Beginning> beginnings = Widths.bounded(BEGINNINGS_MAX);

  PeerQueues(SlicedList lists, CheckedLists checked) {
    this.lists = lists;
    this.checked = checked;
    this.knownWork = new KnownWork(checked);
  }

  /// Reads a lane. Used by one thread.
  private final class Reader {
    private final ListKey lane;
    private final Place begin;
    private final Place to;
    private final int limit;
    private @Nullable Place from;
    private int ahead = 1;

    /// @param begin what stands before it is left out
    Reader(ListKey lane, Place from, Place begin, Place to, int wanted) {
      this.lane = lane;
      this.from = from;
      this.begin = begin;
      this.to = to;
      this.limit = Math.clamp(wanted, LOOK_MIN, LOOK_MAX);
    }

    /// Reads the next entries; null at the end.
    @Nullable List<SlicedList.Hint> next() {
      Place at = from;
      if (at == null || at.compareTo(to) >= 0) {
        return null;
      }
      SlicedList.Block block = lists.read(lane, at, to, Place.max(at, begin), limit, ahead);
      from = block.covered();
      ahead = block.hints().isEmpty() ? Math.min(AHEAD_MAX, 2 * ahead) : 1;
      return block.hints();
    }
  }

  /// Due work of a peer, the most urgent first, then the longest waiting.
  List<Pin> work(String peer, PinIntent intent, Instant now, int max, Predicate<Pin> needed) {
    int first = intent == PinIntent.HELD ? Entries.FRESH : Entries.RELEASE;
    int last = intent == PinIntent.HELD ? Entries.RETRY : Entries.RELEASE;
    Place to = Place.before(Entries.position(now) + 1);
    List<Pin> work = new ArrayList<>();
    Set<Cid> seen = new HashSet<>();
    for (int lane = first; lane <= last && work.size() < max; lane++) {
      ListKey list = Entries.lane(peer, lane);
      Beginning known = beginning(list);
      Place begin = known == null ? Place.FIRST : known.place();
      Place next = Place.before(Math.max(0, Entries.position(now) - UNDER_WAY_MILLIS));
      long since = known == null ? System.nanoTime() : known.since();
      Reader reader = new Reader(list, Place.FIRST, begin, to, max - work.size());
      List<SlicedList.Hint> some = reader.next();
      while (some != null && work.size() < max) {
        for (CheckedLists.Checked entry : knownWork.check(some, needed)) {
          Pin pin = entry.found().pin();
          if (entry.holds()) {
            next = Place.min(next, entry.entry().place());
          }
          // A pin that moved between lanes during the read is in both.
          if (pin != null && entry.holds() && work.size() < max && seen.add(pin.cid())) {
            work.add(pin);
          }
        }
        some = work.size() < max ? reader.next() : null;
      }
      begin(list, known, new Beginning(next, since));
    }
    return work;
  }

  private @Nullable Beginning beginning(ListKey lane) {
    synchronized (beginnings) {
      Beginning known = beginnings.get(lane);
      if (known != null && System.nanoTime() - known.since() > WHOLE_EVERY.toNanos()) {
        // Another node may have put something before it.
        beginnings.remove(lane);
        return null;
      }
      return known;
    }
  }

  private void begin(ListKey lane, @Nullable Beginning before, Beginning now) {
    synchronized (beginnings) {
      if (Objects.equals(beginnings.get(lane), before)) {
        beginnings.put(lane, now);
      }
    }
  }

  /// Takes note of an entry that this node inserts.
  void added(Entry entry) {
    synchronized (beginnings) {
      Beginning known = beginnings.get(entry.list());
      if (known != null && entry.place().compareTo(known.place()) < 0) {
        beginnings.put(entry.list(), new Beginning(entry.place(), known.since()));
      }
    }
  }

  // ---- unsettled pins

  /// A lane of a peer.
  private record Lane(String peer, int lane) implements Comparable<Lane> {
    @Override
    public int compareTo(Lane other) {
      int peers = peer.compareTo(other.peer);
      return peers != 0 ? peers : Integer.compare(lane, other.lane);
    }
  }

  /// The end of a page.
  private record End(Lane lane, Place place) {

    String token() {
      byte[] peer = lane.peer.getBytes(UTF_8);
      int size = place.id().remaining();
      ByteBuffer bytes = ByteBuffer.allocate(1 + Long.BYTES + Short.BYTES + size + peer.length);
      bytes.put((byte) lane.lane).putLong(place.position());
      bytes.putShort((short) size).put(place.id().duplicate()).put(peer);
      return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    static End parse(String token) {
      try {
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(token));
        int lane = bytes.get();
        long position = bytes.getLong();
        byte[] id = new byte[Short.toUnsignedInt(bytes.getShort())];
        bytes.get(id);
        byte[] peer = new byte[bytes.remaining()];
        bytes.get(peer);
        return new End(
            new Lane(new String(peer, UTF_8), lane), new Place(position, ByteBuffer.wrap(id)));
      } catch (IllegalArgumentException | BufferUnderflowException e) {
        throw new ProblemException(
            Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_PAGE_TOKEN, "invalid page token"),
            e);
      }
    }
  }

  /// Pins with a placement in one of `statuses`.
  ///
  /// @param peers whose placements count
  PinPage unsettled(
      Set<PlacementStatus> statuses, int max, @Nullable String token, Collection<String> peers) {
    End behind = token == null ? null : End.parse(token);
    TreeSet<Lane> lanes = new TreeSet<>();
    for (String peer : peers) {
      for (PlacementStatus status : statuses) {
        for (int lane : Entries.lanes(status)) {
          lanes.add(new Lane(peer, lane));
        }
      }
    }
    List<Pin> pins = new ArrayList<>();
    long length = 0;
    End last = null;
    for (Lane lane : behind == null ? lanes : lanes.tailSet(behind.lane)) {
      Place from = behind == null || !lane.equals(behind.lane) ? Place.FIRST : behind.place.next();
      Reader reader =
          new Reader(
              Entries.lane(lane.peer, lane.lane), from, from, Place.END, max + 1 - pins.size());
      for (List<SlicedList.Hint> some = reader.next(); some != null; some = reader.next()) {
        for (CheckedLists.Checked entry : checked.check(some)) {
          Pin pin = entry.found().pin();
          // A pin is in the queue of each of its peers; only the first matching one reports it.
          if (pin != null && entry.holds() && lane.peer.equals(first(pin, peers, statuses))) {
            if (pins.size() == max || length >= PinStore.PAGE_BYTES) {
              return new PinPage(pins, last == null ? null : last.token());
            }
            pins.add(pin);
            length += pin.spec().textLength();
            last = new End(lane, entry.entry().place());
          }
        }
      }
    }
    return new PinPage(pins, null);
  }

  private static String first(Pin pin, Collection<String> peers, Set<PlacementStatus> statuses) {
    for (Map.Entry<String, Placement> entry : pin.placements().entrySet()) {
      if (statuses.contains(entry.getValue().status()) && peers.contains(entry.getKey())) {
        return entry.getKey();
      }
    }
    return "";
  }
}
