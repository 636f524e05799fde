package dev.pinfold.shards.router;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.FilterSlots;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.Results;
import dev.pinfold.documents.query.SchemaSource;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Index;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A sharded collection as a source for queries. Documents are in the portable encoding.
final class ShardedSource extends SchemaSource {
  private static final int READ_AT_ONCE = 256;

  private final Catalog catalog;
  private final ShardReader reader;
  private final String name;

  /// Null if the collection does not exist.
  private final @Nullable CollectionInfo listing;

  private @Nullable Schema schema;

  /// @param uncounted whether the reader is a transaction, whose own writes the counts do not
  ///     include
  ShardedSource(
      Catalog catalog,
      ShardReader reader,
      String name,
      @Nullable CollectionInfo listing,
      boolean uncounted) {
    super(uncounted);
    this.catalog = catalog;
    this.reader = reader;
    this.name = name;
    this.listing = listing;
  }

  private int number() {
    return listing == null ? 0 : listing.number();
  }

  /// Returns the slots to read, which are none if the collection does not exist.
  private @Nullable Set<Integer> where(@Nullable Set<Integer> slots) {
    return listing == null ? Set.of() : slots;
  }

  @Override
  protected Schema schema() {
    if (schema == null) {
      schema = catalog.schema(name, Filter.all());
    }
    return schema;
  }

  @Override
  public NodeNames names() {
    return Portable.NAMES;
  }

  @Override
  public long count() {
    return schema().root().count();
  }

  @Override
  public List<IndexDefinition> indexes() {
    return listing == null
        ? List.of()
        : listing.indexes().stream()
            .filter(index -> index.ready() && index.lifetime() == null)
            .map(Index::definition)
            .toList();
  }

  /// Returns 0, because only the shards know index sizes.
  @Override
  public long size(IndexDefinition index, byte[] from, byte[] to) {
    return 0;
  }

  @Override
  public Results query(Query query) {
    return new MergedRows(
        this, reader, number(), query, where(FilterSlots.of(query.filter(), catalog.map().hash())));
  }

  @Override
  public RecordCursor documents(byte @Nullable [] after) {
    return documents(0, ReadView.SLOTS, after);
  }

  @Override
  public RecordCursor documents(int fromSlot, int toSlot, byte @Nullable [] after) {
    return new Items(
        new Merge(
            reader,
            where(null),
            number(),
            (_, behind) ->
                new Request.OfDocuments(
                    new Slots(fromSlot, toSlot), behind.length == 0 ? after : behind),
            false,
            0),
        Reply.Item::place);
  }

  @Override
  public RecordCursor entries(IndexDefinition index, byte[] from, byte[] to, boolean down) {
    return entries(index, from, to, down, Reply.Item::place);
  }

  /// @param key converts an index entry to the cursor's key
  RecordCursor entries(
      IndexDefinition index,
      byte[] from,
      byte[] to,
      boolean down,
      Function<Reply.Item, byte[]> key) {
    Merge.Scan scan =
        (_, behind) ->
            new Request.OfEntries(
                index.id(),
                behind.length == 0 || down ? from : Arrays.copyOf(behind, behind.length + 1),
                behind.length > 0 && down ? behind : to,
                down);
    return new Items(new Merge(reader, where(null), number(), scan, down, 0), key);
  }

  @Override
  public byte @Nullable [] document(byte[] key) {
    String id = idOf(key);
    return documents(List.of(id)).get(id);
  }

  /// Returns the given documents by id, omitting those that do not exist.
  Map<String, byte[]> documents(List<String> ids) {
    Map<String, byte[]> found = new HashMap<>();
    for (int from = 0; from < ids.size(); from += READ_AT_ONCE) {
      Map<String, Integer> slots = new HashMap<>();
      ids.subList(from, Math.min(ids.size(), from + READ_AT_ONCE))
          .forEach(id -> slots.put(id, catalog.slot(id)));
      reader
          .reading(
              () ->
                  reader.ask(
                      reader.connections(where(Set.copyOf(slots.values()))),
                      connection ->
                          new Request.Read(
                              number(),
                              slots.entrySet().stream()
                                  .filter(each -> connection.route().slots().has(each.getValue()))
                                  .map(Map.Entry::getKey)
                                  .toList()),
                      Reply.Batch.class))
          .forEach(batch -> batch.items().forEach(item -> found.put(item.id(), item.document())));
    }
    return found;
  }

  @Override
  public byte[] keyOf(String id) {
    byte[] key = Keys.document(0, catalog.slot(id), id.getBytes(UTF_8));
    return Arrays.copyOfRange(key, Integer.BYTES, key.length);
  }

  @Override
  public String idOf(byte[] key) {
    return Keys.id(key, 0);
  }

  private static final class Items implements RecordCursor {
    private final Merge merge;
    private final Function<Reply.Item, byte[]> key;
    private Reply.@Nullable Item item;

    Items(Merge merge, Function<Reply.Item, byte[]> key) {
      this.merge = merge;
      this.key = key;
    }

    @Override
    public boolean next() {
      item = merge.next();
      return item != null;
    }

    @Override
    public byte[] key() {
      return key.apply(Objects.requireNonNull(item));
    }

    @Override
    public byte[] value() {
      return Objects.requireNonNull(item).document();
    }

    @Override
    public void seek(byte[] wanted) {
      throw new UnsupportedOperationException("a sharded cursor cannot seek: open a new one");
    }

    @Override
    public void close() {
      merge.close();
    }
  }
}
