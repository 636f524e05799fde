package dev.pinfold.cql.pins.rows;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import com.datastax.oss.driver.api.core.data.GettableByName;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.RequestPage;
import dev.pinfold.model.Requests;
import dev.pinfold.pins.RequestPageCache;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads and retires the [pages of requests][RequestPage] of popular CIDs.
///
/// A pin's current pages are rows of [PinRows#PAGE], which its conditional batches insert and
/// delete. Before a page is deleted, it is *retired*: copied to `pin_history`, where it lasts as
/// long as the former states that name it.
///
/// Thread-safe.
public final class PageRows {

  private static final int NAME_BYTES = 12;

  /// The `writer` of retired pages in `pin_history`. Their names fill the other key columns.
  private static final int NO_WRITER = -1;

  private static final String CURRENT =
      "SELECT reference FROM pins WHERE slot = ? AND cid = ? AND part = ? AND key = ?";
  private static final String RETIRED =
      "SELECT reference FROM pin_history WHERE writer = ? AND bucket = ? AND change = ?";
  private static final String RETIRE =
      "INSERT INTO pin_history (writer, bucket, change, reference) VALUES (?, ?, ?, ?)"
          + " USING TIMESTAMP ?";

  private final Cql cql;
  private final RequestPageCache cache = new RequestPageCache();

  PageRows(Cql cql) {
    this.cql = cql;
  }

  /// Returns a pin from another store with its requests in the form to store.
  ///
  /// @param upgraded false while release 1.0.0, which ignores pages, can use the keyspace
  public static Pin arranged(Pin pin, boolean upgraded) {
    Requests requests = pin.requests();
    return pin.withRequests(upgraded ? requests.paged() : List.copyOf(requests));
  }

  /// Returns the pages of one version of a pin that another version lacks. Null stands for no pin.
  public static List<RequestPage> onlyIn(@Nullable Pin pin, @Nullable Pin other) {
    return pin == null
        ? List.of()
        : pin.requests().pagesNotIn(other == null ? Requests.NONE : other.requests());
  }

  // ---- encoding

  static ByteBuffer key(String name) {
    return ByteBuffer.wrap(Base64.getUrlDecoder().decode(name));
  }

  /// Concatenates the names of pages.
  static ByteBuffer keys(List<RequestPage> pages) {
    ByteBuffer keys = ByteBuffer.allocate(NAME_BYTES * pages.size());
    pages.forEach(page -> keys.put(key(page.name())));
    return keys.flip();
  }

  /// Returns the names of the pages of a pin's row or former state, in order.
  public static List<String> names(GettableByName row) {
    ByteBuffer keys = row.getByteBuffer(Columns.PAGE_NAMES);
    if (keys == null || !row.isNull("op_at")) {
      return List.of();
    }
    List<String> names = new ArrayList<>();
    for (int at = keys.position(); at < keys.limit(); at += NAME_BYTES) {
      byte[] key = ByteUtils.getArray(keys.slice(at, Math.min(NAME_BYTES, keys.limit() - at)));
      names.add(Base64.getUrlEncoder().encodeToString(key));
    }
    return List.copyOf(names);
  }

  /// Returns the columns of a page's row.
  public static Map<String, Object> columns(RequestPage page) {
    return Map.of("reference", ByteBuffer.wrap(page.bytes()));
  }

  /// Decodes a page's row. Returns null if the row is missing or damaged.
  public static @Nullable RequestPage decode(String name, @Nullable GettableByName row) {
    ByteBuffer bytes = row == null ? null : row.getByteBuffer("reference");
    return bytes == null ? null : RequestPage.decode(name, ByteUtils.getArray(bytes));
  }

  // ---- writing

  /// Caches a page that is being written.
  public void remember(RequestPage page) {
    cache.add(page);
  }

  /// Returns the writes that retire the pages that a change replaces. They are harmless if the
  /// change is aborted.
  List<BoundStatement> retire(@Nullable Pin before, @Nullable Pin after, long number) {
    List<BoundStatement> writes = new ArrayList<>();
    for (RequestPage page : onlyIn(before, after)) {
      ByteBuffer key = key(page.name());
      ByteBuffer bytes = ByteBuffer.wrap(page.bytes());
      writes.add(
          cql.prepare(RETIRE).bind(NO_WRITER, key.getLong(), (long) key.getInt(), bytes, number));
    }
    return writes;
  }

  // ---- reading

  /// Returns the named pages of any retained state of a pin, or null if one is missing or damaged.
  public @Nullable List<RequestPage> find(int slot, Cid cid, List<String> names) {
    if (names.isEmpty()) {
      return List.of();
    }
    Map<String, RequestPage> found = new HashMap<>();
    names.forEach(name -> found.compute(name, (_, _) -> cache.find(name)));
    List<String> uncached = missing(names, found);
    read(uncached, name -> current(slot, cid, name), found);
    read(missing(uncached, found), this::retired, found);
    for (String name : missing(uncached, found)) {
      // A reader can see a change before a quorum has its pages. The serial read completes that
      // change, and finds no row only if a later one has retired the page.
      RequestPage page = decode(name, cql.serial(current(slot, cid, name)));
      page = page == null ? decode(name, cql.one(retired(name))) : page;
      if (page == null) {
        return null;
      }
      found.put(name, page);
    }
    uncached.stream().map(found::get).forEach(cache::add);
    return names.stream().map(found::get).toList();
  }

  /// Returns the pages that a pin's partition lacks. Bypasses the cache.
  public List<RequestPage> absent(int slot, Cid cid, List<RequestPage> pages) {
    Map<String, RequestPage> found = new HashMap<>();
    read(pages.stream().map(RequestPage::name).toList(), name -> current(slot, cid, name), found);
    return pages.stream().filter(page -> !found.containsKey(page.name())).toList();
  }

  private static List<String> missing(List<String> names, Map<String, RequestPage> found) {
    return names.stream().filter(name -> !found.containsKey(name)).toList();
  }

  private void read(
      List<String> names, Function<String, BoundStatement> read, Map<String, RequestPage> found) {
    if (names.isEmpty()) {
      return;
    }
    List<List<Row>> answers = cql.all(names.stream().map(read).toList());
    for (int i = 0; i < names.size(); i++) {
      for (Row row : answers.get(i)) {
        found.compute(names.get(i), (name, _) -> decode(name, row));
      }
    }
  }

  private BoundStatement current(int slot, Cid cid, String name) {
    RowKey row = RowKey.page(name);
    return cql.prepare(CURRENT).bind(slot, ByteBuffer.wrap(cid.bytes()), row.part(), row.key());
  }

  private BoundStatement retired(String name) {
    ByteBuffer key = key(name);
    return cql.prepare(RETIRED).bind(NO_WRITER, key.getLong(), (long) key.getInt());
  }
}
