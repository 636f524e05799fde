package dev.pinfold.shards.leader;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.DocumentSource;
import dev.pinfold.documents.query.HashTags;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.QueryCodec;
import dev.pinfold.documents.query.Results;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.replication.link.Link;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the reads of one view or transaction, and owns its open cursors.
///
/// Not thread-safe. Must be closed.
final class Cursors implements AutoCloseable {
  private static final byte[] NOTHING = {};
  private static final int ITEM_BYTES = 50;

  /// Provides the part of a collection that is in a range of slots.
  interface Sources {
    DocumentSource of(int collection, Slots slots);
  }

  /// Receives the hash tag of each read, or null if it has none.
  interface Users {
    void count(int collection, @Nullable String tag);
  }

  /// @param next returns the next item, or null after the last one
  /// @param results the query results, or null if the cursor is not a query
  private record Cursor(
      Supplier<Reply.@Nullable Item> next, Runnable close, @Nullable Results results) {}

  private final Sources sources;
  private final Slots slots;
  private final Users users;
  private final Map<Integer, Cursor> open = new HashMap<>();
  private @Nullable ReadLimits limits;

  Cursors(Sources sources, Slots slots, Users users) {
    this.users = users;
    this.sources = sources;
    this.slots = slots;
  }

  /// Runs a read until it ends or `link` closes. All reads must come from the same link.
  Object answer(Request.Reading request, Link link) {
    if (limits == null) {
      limits = new ReadLimits(link);
    }
    try {
      return limits.run(() -> answer(request));
    } finally {
      limits.releaseDocument();
    }
  }

  private Object answer(Request.Reading request) {
    return switch (request) {
      case Request.Read read -> {
        read.ids().forEach(id -> users.count(read.collection(), HashTags.of(id)));
        yield read(sources.of(read.collection(), slots), read.ids());
      }
      case Request.Open wanted -> {
        close(wanted.cursor());
        open.put(wanted.cursor(), open(wanted.collection(), wanted.scan()));
        yield batch(wanted.cursor(), wanted.rows(), wanted.bytes());
      }
      case Request.More more -> batch(more.cursor(), more.rows(), more.bytes());
      case Request.Close close -> close(close.cursor());
    };
  }

  private static Reply.Batch read(DocumentSource source, List<String> ids) {
    List<Reply.Item> items = new ArrayList<>();
    for (String id : ids) {
      byte[] packed = source.document(source.keyOf(id));
      if (packed != null) {
        items.add(item(source, NOTHING, id, packed));
      }
    }
    return new Reply.Batch(items, false, null, null);
  }

  private static Reply.Item item(DocumentSource source, byte[] place, String id, byte[] packed) {
    return new Reply.Item(place, id, Portable.of(packed, 0, NodeNames.ROOT, source.names()));
  }

  private Cursor open(int collection, Request.Scan scan) {
    DocumentSource source =
        sources.of(
            collection,
            scan instanceof Request.OfRows rows && rows.slot() != null
                ? new Slots(rows.slot(), rows.slot() + 1)
                : slots);
    return switch (scan) {
      case Request.OfRows rows -> {
        Query query = QueryCodec.decode(rows.query());
        users.count(collection, HashTags.of(query.filter()));
        Results results = source.query(query);
        yield new Cursor(
            () ->
                results.next()
                    ? item(source, results.place(), results.row().id(), results.row().packed())
                    : null,
            results::close,
            results);
      }
      case Request.OfEntries range -> {
        IndexDefinition index =
            source.indexes().stream()
                .filter(each -> each.id() == range.index())
                .findFirst()
                .orElseThrow(
                    () ->
                        new ProblemException(
                            Problem.of(
                                Problem.Kind.NOT_FOUND,
                                ErrorCodes.INDEX_NOT_FOUND,
                                "the index was dropped or cannot be used for queries")));
        RecordCursor entries =
            source.entries(
                index,
                range.from(),
                Arrays.compareUnsigned(range.from(), range.to()) < 0 ? range.to() : range.from(),
                range.down());
        yield new Cursor(
            () -> entries.next() ? new Reply.Item(entries.key(), "", NOTHING) : null,
            entries::close,
            null);
      }
      case Request.OfDocuments part -> {
        RecordCursor documents =
            source.documents(part.slots().from(), part.slots().to(), part.after());
        yield new Cursor(
            () ->
                documents.next()
                    ? item(source, documents.key(), source.idOf(documents.key()), documents.value())
                    : null,
            documents::close,
            null);
      }
    };
  }

  private Reply.Batch batch(int number, int rows, int bytes) {
    Cursor cursor = Objects.requireNonNull(open.get(number));
    List<Reply.Item> items = new ArrayList<>();
    boolean more = true;
    for (long size = 0; more && size < bytes && items.size() < rows; ) {
      Reply.Item item = cursor.next().get();
      more = item != null;
      if (item != null) {
        items.add(item);
        size += ITEM_BYTES + item.place().length + item.id().length() + item.document().length;
      }
    }
    Results results = cursor.results();
    Reply.Batch batch =
        new Reply.Batch(
            items,
            more,
            results == null ? null : results.order(),
            results == null ? null : results.explain());
    if (!more) {
      close(number);
    }
    return batch;
  }

  private boolean close(int number) {
    Cursor cursor = open.remove(number);
    if (cursor != null) {
      cursor.close().run();
    }
    return true;
  }

  @Override
  public void close() {
    List.copyOf(open.keySet()).forEach(this::close);
    if (limits != null) {
      limits.close();
    }
  }
}
