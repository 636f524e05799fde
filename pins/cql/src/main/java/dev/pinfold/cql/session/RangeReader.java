package dev.pinfold.cql.session;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/// Reads key ranges that may contain any number of tombstones.
///
/// Cassandra aborts a page at 100,000 tombstones and does not say how far it got. This reader then
/// splits the rest of the range, down to a single key if necessary. It caches the split points, so
/// that later reads of the range are not aborted. Keys are byte strings in unsigned order.
///
/// Thread-safe; each cursor is used by one thread.
public final class RangeReader {

  private static final int PIECES = 16;
  private static final int BYTE_MAX = 255;
  private static final int CACHED_SOURCES = 256;
  private static final int CACHED_POINTS = 1_024;
  private static final Duration CACHED_FOR = Duration.ofMinutes(10);

  /// A table or partition whose items have distinct keys.
  public interface Source<T> {
    /// Identifies the source in the cache of split points.
    Object name();

    /// Reads the items from `from` (inclusive) to `to` (exclusive).
    Iterator<T> read(byte[] from, byte[] to);

    /// Returns the key of an item.
    byte[] key(T item);

    /// Returns whether [#read] starts with the greatest key.
    default boolean isDescending() {
      return false;
    }

    /// Returns a key of an aborted range that may have many tombstones of its own, or null.
    default byte @Nullable [] suspect(byte[] from, byte[] to) {
      return null;
    }
  }

  private final Cache<Object, NavigableSet<byte[]>> points =
      Caffeine.newBuilder().maximumSize(CACHED_SOURCES).expireAfterWrite(CACHED_FOR).build();

  /// Returns whether a replica aborted the read.
  public static boolean isAborted(ProblemException e) {
    return e.problem().code().equals(ErrorCodes.STORE_READ_ABORTED);
  }

  /// Returns the smallest key that is greater than `key`.
  public static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /// Returns whether a read of the named source was aborted recently.
  public boolean isSplit(Object name) {
    return points.getIfPresent(name) != null;
  }

  /// Opens a cursor from `from` (inclusive) to `to` (exclusive).
  public <T> Cursor<T> open(Source<T> source, byte[] from, byte[] to) {
    return new Cursor<>(source, from, to);
  }

  /// Returns up to [#PIECES] keys strictly between two keys; none if they are adjacent.
  static List<byte[]> between(byte[] from, byte[] to) {
    List<byte[]> keys = new ArrayList<>();
    int first = Arrays.mismatch(from, to);
    for (int at = first; at <= from.length && keys.isEmpty(); at++) {
      int low = at < from.length ? Byte.toUnsignedInt(from[at]) + 1 : 0;
      int high = at == first ? Byte.toUnsignedInt(to[at]) : BYTE_MAX;
      for (int digit = low; digit <= high; digit += (high - low) / PIECES + 1) {
        byte[] key = Arrays.copyOf(from, at + 1);
        key[at] = (byte) digit;
        if (Arrays.compareUnsigned(key, to) < 0) {
          keys.add(key);
        }
      }
    }
    return keys;
  }

  /// The unread part of a range.
  private static final class Piece {
    private byte[] from;
    private byte[] to;

    /// The points of the split that created this piece; empty if they came from the cache.
    private final List<byte[]> origin;

    Piece(byte[] from, byte[] to, List<byte[]> origin) {
      this.from = from;
      this.to = to;
      this.origin = origin;
    }

    boolean isEmpty() {
      return Arrays.compareUnsigned(from, to) >= 0;
    }
  }

  /// A position in a range.
  public final class Cursor<T> {
    private final Source<T> source;
    private final Deque<Piece> pieces = new ArrayDeque<>();
    private @Nullable Iterator<T> items;

    /// Whether the current read started with a range of one key.
    private boolean singleKey;

    private Cursor(Source<T> source, byte[] from, byte[] to) {
      this.source = source;
      if (Arrays.compareUnsigned(from, to) < 0) {
        List<byte[]> bounds = new ArrayList<>(List.of(from, to));
        NavigableSet<byte[]> known = points.getIfPresent(source.name());
        if (known != null) {
          bounds.addAll(1, known.subSet(from, false, to, false));
        }
        push(bounds, List.of());
      }
    }

    /// Returns the next item, or null at the end.
    ///
    /// @throws ProblemException `store_read_aborted` only if a single key cannot be read
    public @Nullable T next() {
      while (!pieces.isEmpty()) {
        Piece piece = pieces.getFirst();
        try {
          T item = piece.isEmpty() ? null : advance(piece);
          if (item != null) {
            return item;
          }
          pieces.removeFirst();
        } catch (ProblemException e) {
          items = null;
          if (!isAborted(e) || singleKey) {
            throw e;
          }
          split(piece);
        }
        items = null;
      }
      return null;
    }

    /// Returns the next `max` items, or all that remain.
    public List<T> take(int max) {
      List<T> taken = new ArrayList<>();
      while (taken.size() < max) {
        T item = next();
        if (item == null) {
          break;
        }
        taken.add(item);
      }
      return taken;
    }

    private @Nullable T advance(Piece piece) {
      Iterator<T> open = items;
      if (open == null) {
        singleKey = Arrays.equals(after(piece.from), piece.to);
        open = source.read(piece.from, piece.to);
        items = open;
      }
      if (!open.hasNext()) {
        return null;
      }
      T item = open.next();
      if (source.isDescending()) {
        piece.to = source.key(item);
      } else {
        piece.from = after(source.key(item));
      }
      return item;
    }

    private void split(Piece piece) {
      NavigableSet<byte[]> sorted = new TreeSet<>(Arrays::compareUnsigned);
      sorted.addAll(List.of(piece.from, piece.to));
      sorted.addAll(between(piece.from, piece.to));
      byte[] suspect = source.suspect(piece.from, piece.to);
      if (suspect != null) {
        sorted.addAll(List.of(suspect, after(suspect)));
      }
      List<byte[]> bounds = List.copyOf(sorted);
      pieces.removeFirst();
      push(bounds, bounds);

      NavigableSet<byte[]> known =
          points.get(source.name(), _ -> new ConcurrentSkipListSet<>(Arrays::compareUnsigned));
      // Keys are sparse, so most splits on the way to the tombstones separate nothing.
      piece.origin.forEach(known::remove);
      if (known.size() + bounds.size() <= CACHED_POINTS) {
        known.addAll(bounds);
      }
    }

    private void push(List<byte[]> bounds, List<byte[]> origin) {
      for (int i = 1; i < bounds.size(); i++) {
        int end = source.isDescending() ? i : bounds.size() - i;
        pieces.addFirst(new Piece(bounds.get(end - 1), bounds.get(end), origin));
      }
    }
  }
}
