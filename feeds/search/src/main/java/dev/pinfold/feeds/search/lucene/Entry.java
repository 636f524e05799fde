package dev.pinfold.feeds.search.lucene;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.SipHash;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.RequestSearch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.BytesTermAttribute;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.FieldType;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.search.Sort;
import org.apache.lucene.search.SortField;
import org.apache.lucene.util.BytesRef;

/// A pin request as a Lucene document. The fields are a stored format: see [LuceneSink#FORMAT].
///
/// | field | holds |
/// |---|---|
/// | `key` | the CID, as a term |
/// | `term` | owner, priority, statuses that it has *not*, tags, metadata, trigrams of the name |
/// | `high`, `low` | the id, by which documents are sorted |
/// | `value` | hash of the CID:8, hash of id and terms:4, priority:1, name |
///
/// A trigram is three bytes of the lower-case name. The last two trigrams are padded, so every
/// shorter substring is a prefix of some trigram. All other terms start with a byte that is invalid
/// in UTF-8.
record Entry(String key, PinRequest request) {
  static final String KEY = "key";
  static final String TERM = "term";
  static final String HIGH = "high";
  static final String LOW = "low";
  static final String VALUE = "value";
  static final int GRAM = 3;
  static final Sort ORDER =
      new Sort(
          new SortField(HIGH, SortField.Type.LONG, true),
          new SortField(LOW, SortField.Type.LONG, true));

  private static final int PRIORITY_AT = 12;
  private static final int NAME_AT = 13;
  private static final int TERM_BYTES_MAX = 64;
  private static final byte FOREIGN = (byte) 0xFF;
  private static final FieldType TERMS = new FieldType();

  static {
    TERMS.setIndexOptions(IndexOptions.DOCS);
    TERMS.setOmitNorms(true);
    TERMS.freeze();
  }

  /// @param tokens is used again for the next document
  List<IndexableField> fields(Tokens tokens) {
    List<BytesRef> terms = terms();
    BytesRef value = value(terms);
    byte[] name = RequestQuery.NameMatch.lowerCase(request.spec().name()).getBytes(UTF_8);
    terms.addAll(grams(Arrays.copyOf(name, name.length + GRAM - 1)));
    tokens.terms = terms.iterator();
    UUID id = request.id().uuid();
    return List.of(
        new StringField(KEY, key, Field.Store.NO),
        new Field(TERM, tokens, TERMS),
        new NumericDocValuesField(HIGH, id.getMostSignificantBits() ^ Long.MIN_VALUE),
        new NumericDocValuesField(LOW, id.getLeastSignificantBits() ^ Long.MIN_VALUE),
        new BinaryDocValuesField(VALUE, value));
  }

  static RequestId id(long high, long low) {
    return new RequestId(new UUID(high ^ Long.MIN_VALUE, low ^ Long.MIN_VALUE));
  }

  private List<BytesRef> terms() {
    PinSpec spec = request.spec();
    return terms(
        request.owner(),
        Set.of(request.status()),
        Set.of(spec.priority()),
        spec.tags(),
        spec.metadata());
  }

  /// The terms that each request has which meets some conditions. Any of some statuses is none of
  /// the others.
  static List<BytesRef> terms(
      int owner,
      Set<PinStatus> statuses,
      Set<Priority> priorities,
      Set<String> tags,
      Map<String, String> metadata) {
    List<BytesRef> terms = new ArrayList<>();
    if (owner != RequestSearch.EVERYBODY) {
      terms.add(term("o" + owner));
    }
    for (PinStatus status : PinStatus.values()) {
      if (!statuses.isEmpty() && !statuses.contains(status)) {
        terms.add(term("s" + status.number()));
      }
    }
    if (!priorities.isEmpty() && !priorities.contains(Priority.NORMAL)) {
      terms.add(term("p"));
    }
    tags.forEach(tag -> terms.add(term("t" + tag)));
    metadata.forEach((name, value) -> terms.add(term("m" + name.length() + ":" + name + value)));
    return terms;
  }

  private static BytesRef term(String text) {
    byte[] bytes = (" " + text).getBytes(UTF_8);
    bytes[0] = FOREIGN;
    if (bytes.length <= TERM_BYTES_MAX) {
      return new BytesRef(bytes);
    }
    return new BytesRef(
        ByteBuffer.allocate(18)
            .put(FOREIGN)
            .put(FOREIGN)
            .putLong(hash(1, bytes))
            .putLong(hash(2, bytes))
            .array());
  }

  static List<BytesRef> grams(byte[] text) {
    List<BytesRef> grams = new ArrayList<>(text.length);
    for (int at = 0; at + GRAM <= text.length; at++) {
      grams.add(new BytesRef(text, at, GRAM));
    }
    return grams;
  }

  BytesRef value() {
    return value(terms());
  }

  private BytesRef value(List<BytesRef> terms) {
    long digest = request.id().uuid().hashCode();
    for (BytesRef term : terms) {
      digest = hash(digest, term.bytes);
    }
    byte[] name = request.spec().name().getBytes(UTF_8);
    return new BytesRef(
        ByteBuffer.allocate(NAME_AT + name.length)
            .putLong(hash(key))
            .putInt((int) digest)
            .put(letter(request.spec().priority()))
            .put(name)
            .array());
  }

  private static byte letter(Priority priority) {
    return (byte) priority.name().charAt(0);
  }

  static long hash(String key) {
    return hash(0, key.getBytes(UTF_8));
  }

  private static long hash(long seed, byte[] bytes) {
    return SipHash.hash(seed, 0, bytes, 0, bytes.length);
  }

  /// Tests of a value for what terms leave open. Without any, values are not read.
  ///
  /// @param outdated hashes of the CIDs whose documents do not count
  static List<Predicate<BytesRef>> residual(RequestQuery query, Set<Long> outdated) {
    List<Predicate<BytesRef>> tests = new ArrayList<>();
    if (!query.priorities().isEmpty()) {
      List<Byte> letters = query.priorities().stream().map(Entry::letter).toList();
      tests.add(value -> letters.contains(value.bytes[value.offset + PRIORITY_AT]));
    }
    if (query.name() != null) {
      Predicate<String> named = query.name().matcher();
      tests.add(
          value ->
              named.test(
                  new String(value.bytes, value.offset + NAME_AT, value.length - NAME_AT, UTF_8)));
    }
    if (!outdated.isEmpty()) {
      tests.add(value -> !outdated.contains(ByteBuffer.wrap(value.bytes).getLong(value.offset)));
    }
    return tests;
  }

  /// Hands terms to the writer as they are.
  static final class Tokens extends TokenStream {
    private final BytesTermAttribute term = addAttribute(BytesTermAttribute.class);
    private Iterator<BytesRef> terms = Collections.emptyIterator();

    @Override
    public boolean incrementToken() {
      if (!terms.hasNext()) {
        return false;
      }
      clearAttributes();
      term.setBytesRef(terms.next());
      return true;
    }
  }
}
