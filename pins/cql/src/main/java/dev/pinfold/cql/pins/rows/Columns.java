package dev.pinfold.cql.pins.rows;

import com.datastax.oss.driver.api.core.data.GettableByName;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requests;
import dev.pinfold.pins.state.EvidenceNote;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Maps pins and requests to the columns of the table `pins`. Default values of a request are
/// omitted.
///
/// The numeric codes of stored values are never reused.
public final class Columns {

  /// All columns but the key, in the order of the checksum. Append new columns at the end, because
  /// stored checksums depend on the positions.
  static final List<String> NAMES =
      List.of(
          "version",
          "gone",
          "number",
          "type",
          "mode",
          "name",
          "rf_min",
          "rf_max",
          "shard_size",
          "user_allocations",
          "expire_at",
          "expire_nanos",
          "metadata",
          "pin_update",
          "origins",
          "max_depth",
          "reference",
          "tags",
          "priority",
          "created",
          "created_nanos",
          "owner",
          "request_id",
          "keyed",
          "lead_version",
          "requests",
          "allocations",
          "placements",
          "status",
          "size",
          "updated",
          "op_hash",
          "op_at",
          "checksum");

  /// The start of the last entry of `user_allocations` in a pin with a root size.
  private static final String ROOT_SIZE = PlacementNotes.STORE_PREFIX + "root-size ";

  private static final Pattern ROOT_SIZE_ENTRY = Pattern.compile(ROOT_SIZE + "[1-9]\\d{0,6}");

  /// The column with the [names of a pin's pages][PageRows#names]. It has the hash of an operation
  /// only in outcomes, which have `op_at` and no pages.
  static final String PAGE_NAMES = "op_hash";

  private Columns() {}

  /// Columns of a pin. Requests and placements stay objects of the model.
  ///
  /// @param number of the last change
  public static Map<String, Object> of(Pin pin, long number, long leadVersion) {
    Map<String, Object> columns = new LinkedHashMap<>();
    versions(pin.version(), number, columns);
    spec(storedSpec(pin), columns);
    time("created", "created_nanos", pin.created(), columns);
    RequestId lead = pin.lead();
    if (lead != null) {
      columns.put("owner", lead.owner());
      columns.put("request_id", bytes(lead));
      columns.put("keyed", isKeyed(pin, lead));
      columns.put("lead_version", leadVersion);
    }
    Requests requests = pin.requests();
    if (!requests.inline().isEmpty()) {
      columns.put("requests", requests.inline());
    }
    if (!requests.pages().isEmpty()) {
      columns.put(PAGE_NAMES, PageRows.keys(requests.pages()));
    }
    if (!pin.allocations().isEmpty()) {
      columns.put("allocations", pin.allocations());
    }
    if (!pin.placements().isEmpty()) {
      columns.put("placements", pin.placements());
    }
    columns.put("status", (byte) pin.status().number());
    if (pin.size() != 0) {
      columns.put("size", pin.size());
    }
    columns.put("updated", pin.updated());
    columns.put("checksum", checksum(columns));
    return columns;
  }

  private static PinSpec storedSpec(Pin pin) {
    PinSpec spec = PlacementNotes.storedSpec(pin, pin.requests().inline());
    return pin.rootSize() == 0
        ? spec
        : spec.toBuilder()
            .userAllocations(
                Stream.concat(
                        spec.userAllocations().stream(), Stream.of(ROOT_SIZE + pin.rootSize()))
                    .toList())
            .build();
  }

  /// Completes a pin whose spec is that of its row.
  static Pin fromStored(Pin stored) {
    List<String> entries = stored.spec().userAllocations();
    if (entries.isEmpty() || !ROOT_SIZE_ENTRY.matcher(entries.getLast()).matches()) {
      return PlacementNotes.fromStored(stored);
    }
    PinSpec spec =
        stored.spec().toBuilder().userAllocations(entries.subList(0, entries.size() - 1)).build();
    return PlacementNotes.fromStored(
        stored
            .withRequests(stored.requests(), spec, stored.created())
            .withRootSize(Long.parseLong(entries.getLast().substring(ROOT_SIZE.length()))));
  }

  /// Returns the field `mode` of a `request_ref`, whose upper bits are the [state
  /// code][RequestRef#stateCode].
  static byte modeAndState(RequestRef ref) {
    return (byte) (number(ref.mode()) | ref.stateCode() << 1);
  }

  /// Columns of a removed pin.
  public static Map<String, Object> gone(long version, long number) {
    Map<String, Object> columns = new LinkedHashMap<>();
    versions(version, number, columns);
    columns.put("gone", true);
    return columns;
  }

  private static void versions(long version, long number, Map<String, Object> columns) {
    columns.put("version", version);
    if (number != version) {
      columns.put("number", number);
    }
  }

  private static boolean isKeyed(Pin pin, RequestId id) {
    RequestRef ref = pin.requests().find(id);
    return ref != null && ref.keyed();
  }

  /// Columns of a request that does not lead.
  public static Map<String, Object> of(PinRequest request) {
    Map<String, Object> columns = new LinkedHashMap<>();
    columns.put("version", request.version());
    spec(request.spec(), columns);
    time("created", "created_nanos", request.created(), columns);
    columns.put("keyed", request.keyed());
    columns.put("checksum", checksum(columns));
    return columns;
  }

  private static void spec(PinSpec spec, Map<String, Object> columns) {
    if (spec.type() != PinType.DATA) {
      columns.put("type", number(spec.type()));
    }
    if (spec.mode() != PinMode.RECURSIVE) {
      columns.put("mode", number(spec.mode()));
    }
    if (!spec.name().isEmpty()) {
      columns.put("name", spec.name());
    }
    if (spec.replicationMin() != 0) {
      columns.put("rf_min", spec.replicationMin());
    }
    if (spec.replicationMax() != 0) {
      columns.put("rf_max", spec.replicationMax());
    }
    if (spec.shardSize() != 0) {
      columns.put("shard_size", spec.shardSize());
    }
    if (!spec.userAllocations().isEmpty()) {
      columns.put("user_allocations", spec.userAllocations());
    }
    Instant end = spec.expireAt();
    if (end != null) {
      time("expire_at", "expire_nanos", end, columns);
    }
    if (!spec.metadata().isEmpty()) {
      columns.put("metadata", spec.metadata());
    }
    Cid update = spec.pinUpdate();
    if (update != null) {
      columns.put("pin_update", ByteBuffer.wrap(update.bytes()));
    }
    if (!spec.origins().isEmpty()) {
      columns.put("origins", spec.origins());
    }
    if (spec.maxDepth() != -1) {
      columns.put("max_depth", spec.maxDepth());
    }
    Cid reference = spec.reference();
    if (reference != null) {
      columns.put("reference", ByteBuffer.wrap(reference.bytes()));
    }
    if (!spec.tags().isEmpty()) {
      columns.put("tags", spec.tags());
    }
    if (spec.priority() != Priority.NORMAL) {
      columns.put("priority", number(spec.priority()));
    }
  }

  /// Reads the columns of a spec.
  static PinSpec spec(GettableByName row) {
    ByteBuffer update = row.getByteBuffer("pin_update");
    ByteBuffer reference = row.getByteBuffer("reference");
    return new PinSpec(
        type(row.getByte("type")),
        Objects.requireNonNullElse(row.getString("name"), ""),
        mode(row.getByte("mode")),
        row.getInt("rf_min"),
        row.getInt("rf_max"),
        row.getLong("shard_size"),
        PinRows.list(row, "user_allocations", String.class),
        row.isNull("expire_at") ? null : PinRows.time(row, "expire_at", "expire_nanos"),
        new TreeMap<>(PinRows.map(row, "metadata", String.class)),
        update == null ? null : PinRows.cid(update),
        PinRows.list(row, "origins", String.class),
        row.isNull("max_depth") ? -1 : row.getInt("max_depth"),
        reference == null ? null : PinRows.cid(reference),
        new TreeSet<>(Objects.requireNonNullElse(row.getSet("tags", String.class), Set.of())),
        row.isNull("priority") ? Priority.NORMAL : priority(row.getByte("priority")));
  }

  /// Adds milliseconds, and the remaining nanoseconds in a column of their own.
  private static void time(String name, String rest, Instant time, Map<String, Object> columns) {
    Instant millis = time.truncatedTo(ChronoUnit.MILLIS);
    columns.put(name, millis);
    int nanos = (int) Duration.between(millis, time).toNanos();
    if (nanos != 0) {
      columns.put(rest, nanos);
    }
  }

  public static ByteBuffer bytes(RequestId id) {
    return ByteBuffer.allocate(16)
        .putLong(id.uuid().getMostSignificantBits())
        .putLong(id.uuid().getLeastSignificantBits())
        .flip();
  }

  static byte number(PinType type) {
    return switch (type) {
      case DATA -> 0;
      case META -> 1;
      case CLUSTER_DAG -> 2;
      case SHARD -> 3;
    };
  }

  static byte number(PinMode mode) {
    return switch (mode) {
      case RECURSIVE -> 0;
      case DIRECT -> 1;
    };
  }

  public static byte number(Priority priority) {
    return switch (priority) {
      case CRITICAL -> 0;
      case HIGH -> 1;
      case NORMAL -> 2;
      case LOW -> 3;
    };
  }

  private static PinType type(byte number) {
    for (PinType type : PinType.values()) {
      if (number(type) == number) {
        return type;
      }
    }
    throw new IllegalArgumentException("unknown pin type " + number);
  }

  static PinMode mode(byte number) {
    return switch (number) {
      case 0 -> PinMode.RECURSIVE;
      case 1 -> PinMode.DIRECT;
      default -> throw new IllegalArgumentException("unknown pin mode " + number);
    };
  }

  private static Priority priority(byte number) {
    for (Priority priority : Priority.values()) {
      if (number(priority) == number) {
        return priority;
      }
    }
    throw new IllegalArgumentException("unknown priority " + number);
  }

  /// The differing columns of `now`; null for columns only in `before`.
  public static Map<String, @Nullable Object> changed(
      Map<String, Object> before, Map<String, Object> now) {
    Map<String, @Nullable Object> changed = new LinkedHashMap<>();
    now.forEach((name, value) -> {
      if (!value.equals(before.get(name))) {
        changed.put(name, value);
      }
    });
    for (String name : before.keySet()) {
      if (!now.containsKey(name)) {
        changed.put(name, null);
      }
    }
    return changed;
  }

  // ---- checksums

  /// CRC-32C of all columns but itself: detects rows that differ from what was written.
  public static int checksum(Map<String, Object> columns) {
    CRC32C sum = new CRC32C();
    write(columns, new Summing(sum));
    return (int) sum.getValue();
  }

  /// The encoded size of the values, in bytes.
  public static long size(Map<String, Object> columns) {
    DataOutputStream counter = new DataOutputStream(OutputStream.nullOutputStream());
    write(columns, counter);
    return counter.size();
  }

  private static final class Summing extends DataOutputStream {
    Summing(CRC32C sum) {
      super(
          new OutputStream() {
            @Override
            public void write(int b) {
              sum.update(b);
            }

            @Override
            public void write(byte[] bytes, int start, int length) {
              sum.update(bytes, start, length);
            }
          });
    }
  }

  private static void write(Map<String, Object> columns, DataOutputStream out) {
    try {
      for (int i = 0; i < NAMES.size(); i++) {
        String name = NAMES.get(i);
        Object value = columns.get(name);
        if (value != null && !name.equals("checksum")) {
          out.writeByte(i);
          write(value, out);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void write(Object value, DataOutputStream out) throws IOException {
    switch (value) {
      case Boolean truth -> out.writeBoolean(truth);
      case Byte number -> out.writeByte(number);
      case Integer number -> out.writeInt(number);
      case Long number -> out.writeLong(number);
      case Instant time -> out.writeLong(time.toEpochMilli());
      case ByteBuffer bytes -> {
        out.writeInt(bytes.remaining());
        out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
      }
      case String text -> {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(utf8.length);
        out.write(utf8);
      }
      case List<?> list -> {
        out.writeInt(list.size());
        for (Object each : list) {
          write(each, out);
        }
      }
      case Set<?> set -> write(new ArrayList<>(set), out);
      case SortedMap<?, ?> map -> {
        out.writeInt(map.size());
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          write(entry.getKey(), out);
          write(entry.getValue(), out);
        }
      }
      case RequestRef ref -> {
        write(bytes(ref.id()), out);
        out.writeBoolean(ref.keyed());
        out.writeByte(modeAndState(ref));
        out.writeInt(ref.replicationMin());
        out.writeInt(ref.replicationMax());
      }
      case Placement placement -> {
        out.writeByte(placement.status().number());
        out.writeLong(placement.epoch());
        out.writeInt(placement.attempts());
        write(EvidenceNote.write(placement), out);
        out.writeLong(placement.assigned().toEpochMilli());
        out.writeLong(placement.observed().toEpochMilli());
        Instant due = placement.due();
        out.writeBoolean(due != null);
        if (due != null) {
          out.writeLong(due.toEpochMilli());
        }
      }
      default ->
          throw new IllegalArgumentException("unsupported column value type: " + value.getClass());
    }
  }
}
