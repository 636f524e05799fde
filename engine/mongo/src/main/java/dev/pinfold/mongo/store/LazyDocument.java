package dev.pinfold.mongo.store;

import dev.pinfold.documents.value.ValueReader;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A stored document that is decoded when it is needed. A filter, a group or a sort with a limit
/// reads only a few fields of most documents.
///
/// Not thread-safe.
final class LazyDocument extends BsonDocument {
  /// The size up to which finding a field is cheap.
  static final int BYTES_MAX = 8 << 10;

  private static final long serialVersionUID = 1L;

  /// The number of single fields that are decoded before the whole document is.
  private static final int READS_MAX = 4;

  private final String key;
  private transient @Nullable ValueReader stored;
  private int reads;

  LazyDocument(String key, ValueReader stored) {
    this.key = key;
    this.stored = stored;
  }

  private void decode() {
    ValueReader all = stored;
    if (all != null) {
      stored = null;
      Ids.identify(key, StoredJson.decode(all).asDocument()).forEach(super::put);
    }
  }

  @Override
  public @Nullable BsonValue get(Object name) {
    ValueReader all = stored;
    if (all == null
        || !(name instanceof String text)
        || text.startsWith("$")
        || ++reads > READS_MAX) {
      decode();
      return super.get(name);
    }
    return text.equals("_id") ? Ids.of(key, field(all, Ids.MEMBER)) : field(all, text);
  }

  private static @Nullable BsonValue field(ValueReader document, String name) {
    for (ValueReader field = document.children(); field.next(); ) {
      if (field.name().equals(name)) {
        return StoredJson.decode(field);
      }
    }
    return null;
  }

  @Override
  public int size() {
    decode();
    return super.size();
  }

  @Override
  public boolean isEmpty() {
    decode();
    return super.isEmpty();
  }

  @Override
  public boolean containsKey(Object name) {
    decode();
    return super.containsKey(name);
  }

  @Override
  public boolean containsValue(Object value) {
    decode();
    return super.containsValue(value);
  }

  @Override
  public @Nullable BsonValue put(String name, BsonValue value) {
    decode();
    return super.put(name, value);
  }

  @Override
  public @Nullable BsonValue remove(Object name) {
    decode();
    return super.remove(name);
  }

  @Override
  public void clear() {
    decode();
    super.clear();
  }

  @Override
  public Set<String> keySet() {
    decode();
    return super.keySet();
  }

  @Override
  public Collection<BsonValue> values() {
    decode();
    return super.values();
  }

  @Override
  public Set<Map.Entry<String, BsonValue>> entrySet() {
    decode();
    return super.entrySet();
  }
}
