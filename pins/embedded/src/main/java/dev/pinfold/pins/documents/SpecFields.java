package dev.pinfold.pins.documents;

import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.documents.value.ValueWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.Priority;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Encodes the options of a request as document fields. Default values are omitted.
final class SpecFields {

  private SpecFields() {}

  static void write(PinSpec spec, ValueWriter out) {
    if (spec.type() != PinType.DATA) {
      out.name("type").string(spec.type().word());
    }
    if (spec.mode() != PinMode.RECURSIVE) {
      out.name("mode").string(spec.mode().word());
    }
    if (spec.replicationMin() != 0) {
      out.name("min").integer(spec.replicationMin());
    }
    if (spec.replicationMax() != 0) {
      out.name("max").integer(spec.replicationMax());
    }
    if (spec.shardSize() != 0) {
      out.name("shardSize").integer(spec.shardSize());
    }
    writeStrings("userAllocations", spec.userAllocations(), out);
    Instant expireAt = spec.expireAt();
    if (expireAt != null) {
      writeTime("expires", expireAt, out);
    }
    if (!spec.metadata().isEmpty()) {
      out.name("meta").beginObject();
      for (Map.Entry<String, String> entry : spec.metadata().entrySet()) {
        out.name(entry.getKey()).string(entry.getValue());
      }
      out.end();
    }
    Cid pinUpdate = spec.pinUpdate();
    if (pinUpdate != null) {
      out.name("pinUpdate").string(pinUpdate.toString());
    }
    writeStrings("origins", spec.origins(), out);
    if (spec.maxDepth() != (spec.mode() == PinMode.DIRECT ? 0 : -1)) {
      out.name("maxDepth").integer(spec.maxDepth());
    }
    Cid reference = spec.reference();
    if (reference != null) {
      out.name("reference").string(reference.toString());
    }
    writeStrings("tags", List.copyOf(spec.tags()), out);
    if (spec.priority() != Priority.NORMAL) {
      out.name("priority").string(spec.priority().word());
    }
  }

  static void writeStrings(String name, List<String> strings, ValueWriter out) {
    if (!strings.isEmpty()) {
      out.name(name).beginArray();
      for (String string : strings) {
        out.string(string);
      }
      out.end();
    }
  }

  /// A time in the range of indexes; times beyond it are clamped.
  static long millis(Instant time) {
    if (time.isBefore(Instant.ofEpochMilli(Long.MIN_VALUE))) {
      return Long.MIN_VALUE;
    }
    return time.isAfter(Instant.ofEpochMilli(Long.MAX_VALUE))
        ? Long.MAX_VALUE
        : time.toEpochMilli();
  }

  /// Writes milliseconds, and the rest in a member of its own if there is one: lists and indexes
  /// use milliseconds, and most times have no more.
  static void writeTime(String name, Instant time, ValueWriter out) {
    long millis = time.toEpochMilli();
    out.name(name).integer(millis);
    writeNanos(name, time, out);
  }

  /// Writes only the fraction of a millisecond, if the time has one.
  static void writeNanos(String name, Instant time, ValueWriter out) {
    long rest = time.get(ChronoField.NANO_OF_SECOND) % 1_000_000;
    if (rest != 0) {
      out.name(name + "Nanos").integer(rest);
    }
  }

  /// Collects the members of one document.
  static final class Reader {
    private final PinSpec.Builder spec = new PinSpec.Builder();
    private int min;
    private int max;
    private PinMode mode = PinMode.RECURSIVE;
    private int maxDepth = Integer.MIN_VALUE;
    private @Nullable Long expires;
    private long expiresNanos;
    private @Nullable Long at;
    private long atNanos;

    /// Takes a member, if it is one of these.
    void read(ValueReader member) {
      switch (member.name()) {
        case "type" -> spec.type(PinType.of(member.string()).orElseThrow());
        case "mode" -> mode = PinMode.of(member.string());
        case "min" -> min = (int) member.integer();
        case "max" -> max = (int) member.integer();
        case "shardSize" -> spec.shardSize(member.integer());
        case "userAllocations" -> spec.userAllocations(readStrings(member));
        case "expires" -> expires = member.integer();
        case "expiresNanos" -> expiresNanos = member.integer();
        case "at" -> at = member.integer();
        case "atNanos" -> atNanos = member.integer();
        case "meta" -> spec.metadata(readMap(member));
        case "pinUpdate" -> spec.pinUpdate(Cid.parse(member.string()));
        case "origins" -> spec.origins(readStrings(member));
        case "maxDepth" -> maxDepth = (int) member.integer();
        case "reference" -> spec.reference(Cid.parse(member.string()));
        case "tags" -> spec.tags(readStrings(member));
        case "priority" ->
            spec.priority(Priority.valueOf(member.string().toUpperCase(Locale.ROOT)));
        default -> {}
      }
    }

    PinSpec spec(String name) {
      spec.name(name).mode(mode).replication(min, max);
      if (maxDepth != Integer.MIN_VALUE) {
        spec.maxDepth(maxDepth);
      }
      if (expires != null) {
        spec.expireAt(Instant.ofEpochMilli(expires).plusNanos(expiresNanos));
      }
      return spec.build();
    }

    /// Creation time.
    ///
    /// @param otherwise milliseconds if the document has none
    Instant made(long otherwise) {
      return Instant.ofEpochMilli(at == null ? otherwise : at).plusNanos(atNanos);
    }
  }

  static List<String> readStrings(ValueReader array) {
    List<String> strings = new ArrayList<>();
    for (ValueReader each = array.children(); each.next(); ) {
      strings.add(each.string());
    }
    return strings;
  }

  private static Map<String, String> readMap(ValueReader object) {
    Map<String, String> map = new TreeMap<>();
    for (ValueReader member = object.children(); member.next(); ) {
      map.put(member.name(), member.string());
    }
    return map;
  }

  /// What a document counts in a page. Keys of metadata may be in the schema, and not in it.
  static int bytes(ValueReader document, PinSpec spec) {
    return Math.max(document.size(), spec.textLength());
  }
}
