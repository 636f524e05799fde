package dev.pinfold.cql.pins.rows;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.GettableByName;
import com.datastax.oss.driver.api.core.data.TupleValue;
import com.datastax.oss.driver.api.core.data.UdtValue;
import com.datastax.oss.driver.api.core.type.DataTypes;
import com.datastax.oss.driver.api.core.type.ListType;
import com.datastax.oss.driver.api.core.type.MapType;
import com.datastax.oss.driver.api.core.type.TupleType;
import com.datastax.oss.driver.api.core.type.UserDefinedType;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestPage;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requests;
import dev.pinfold.pins.RequestPageCache;
import dev.pinfold.pins.state.EvidenceNote;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Builds the statements for the table `pins`, and decodes its rows.
///
/// Rows of the kinds [#PIN], [#REQUEST], [#DONE_REQUEST] and [#PAGE] are written only with
/// `UPDATE`, so such a row disappears when its last cell is deleted.
public final class PinRows {

  /// Parts; never reused.
  public static final byte PIN = 0;

  public static final byte REQUEST = 1;
  static final byte BEFORE = 2;
  public static final byte DONE_PIN = 3;
  public static final byte DONE_REQUEST = 4;
  public static final byte PAGE = 5;

  /// The version in a row of part 2 that marks an aborted change.
  public static final long VOID = -1;

  /// TTL of a removed pin's row: it outlives the markers of the earlier changes.
  public static final int GONE_SECONDS = 10 * 24 * 3_600;

  /// TTL of the markers of changes, and of former states. It equals the table's `gc_grace_seconds`,
  /// so an expired marker is purgeable at once and never counts as a tombstone.
  public static final int BEFORE_SECONDS = GONE_SECONDS;

  private static final String KEY =
      " WHERE slot = :slot AND cid = :cid AND part = :part AND key = :row_key";

  public static final String ALL_COLUMNS = String.join(", ", Columns.NAMES);

  private static final String UPDATE =
      "UPDATE pins USING TTL :ttl SET "
          + Columns.NAMES.stream()
              .map(name -> name + " = :" + name)
              .collect(Collectors.joining(", "))
          + KEY;
  private static final String UPDATE_IF = UPDATE + " IF version = :expected";
  private static final String LOAD = UPDATE.replace("TTL :ttl", "TIMESTAMP :stamp");

  private static final String INSERT =
      "INSERT INTO pins (slot, cid, part, key, "
          + ALL_COLUMNS
          + ") VALUES (:slot, :cid, :part, :row_key, "
          + Columns.NAMES.stream().map(name -> ":" + name).collect(Collectors.joining(", "))
          + ") IF NOT EXISTS USING TTL :ttl";
  private static final String DELETE = "DELETE FROM pins" + KEY;
  private static final String DELETE_IF = DELETE + " IF op_at = :op_at";

  /// ScyllaDB requires the tuple to start with the first clustering column.
  private static final String READ =
      "SELECT slot, cid, part, key, "
          + ALL_COLUMNS
          + " FROM pins WHERE slot = :slot AND (cid, part, key) IN :rows";

  private final PreparedStatement update;
  private final PreparedStatement updateIf;
  private final PreparedStatement load;
  private final PreparedStatement insert;
  private final PreparedStatement delete;
  private final PreparedStatement deleteIf;
  private final PreparedStatement deleteIfThere;
  private final PreparedStatement read;
  private final UserDefinedType placementType;
  private final UserDefinedType refType;
  private final TupleType rowType =
      DataTypes.tupleOf(DataTypes.BLOB, DataTypes.TINYINT, DataTypes.BLOB);
  private final Slots slots;
  private final PageRows pages;
  private final Consumer<Cid> reads;

  public PinRows(Cql cql, Slots slots) {
    this(cql, slots, _ -> {});
  }

  /// Creates statements and reports each [#read] to `reads`.
  public PinRows(Cql cql, Slots slots, Consumer<Cid> reads) {
    this.reads = reads;
    this.update = cql.prepare(UPDATE);
    this.updateIf = cql.prepare(UPDATE_IF);
    this.load = cql.prepare(LOAD);
    this.insert = cql.prepare(INSERT);
    this.delete = cql.prepare(DELETE);
    this.deleteIf = cql.prepare(DELETE_IF);
    this.deleteIfThere = cql.prepare(DELETE + " IF EXISTS");
    this.read = cql.prepare(READ);
    this.slots = slots;
    this.pages = new PageRows(cql);
    MapType placements = (MapType) insert.getVariableDefinitions().get("placements").getType();
    this.placementType = (UserDefinedType) placements.getValueType();
    ListType refs = (ListType) insert.getVariableDefinitions().get("requests").getType();
    this.refType = (UserDefinedType) refs.getElementType();
  }

  public PageRows pages() {
    return pages;
  }

  // ---- keys

  /// Identifies a row of a CID.
  public record RowKey(byte part, ByteBuffer key) {

    public static final RowKey OF_PIN = new RowKey(PIN, ByteBuffer.allocate(0));

    public static RowKey request(RequestId id) {
      return new RowKey(REQUEST, Columns.bytes(id));
    }

    public static RowKey page(String name) {
      return new RowKey(PAGE, PageRows.key(name));
    }

    public static RowKey before(long number) {
      return new RowKey(BEFORE, ByteBuffer.allocate(8).putLong(number).flip());
    }

    public static RowKey done(byte part, int owner, String operation) {
      byte[] utf8 = operation.getBytes(StandardCharsets.UTF_8);
      return new RowKey(part, ByteBuffer.allocate(4 + utf8.length).putInt(owner).put(utf8).flip());
    }
  }

  // ---- statements

  /// Reads rows of a CID in one unpaged statement, so that all of them are from the same change.
  public BoundStatement read(Cid cid, List<RowKey> rows) {
    reads.accept(cid);
    List<TupleValue> keys = new ArrayList<>(rows.size());
    ByteBuffer bytes = ByteBuffer.wrap(cid.bytes());
    for (RowKey row : rows) {
      keys.add(rowType.newValue(bytes, row.part(), row.key()));
    }
    return read.boundStatementBuilder()
        .setInt("slot", slots.of(cid))
        .setList("rows", keys, TupleValue.class)
        .setPageSize(Cql.UNPAGED)
        .build();
  }

  /// Updates the row of the pin on the condition of its version.
  ///
  /// @param expected the version that was read; 0 if there was no row
  /// @param ttl in seconds; 0 for none
  public BoundStatement updatePin(
      Cid cid, Map<String, ? extends @Nullable Object> columns, long expected, int ttl) {
    BoundStatementBuilder builder = bound(updateIf, cid, RowKey.OF_PIN, columns).setInt("ttl", ttl);
    return (expected == 0 ? builder.setToNull("expected") : builder.setLong("expected", expected))
        .build();
  }

  /// Writes the marker of a change, unless it has one. Every marker has a version, and `IF NOT
  /// EXISTS` would make the batch read all columns.
  public BoundStatement marker(Cid cid, long number, Map<String, Object> columns) {
    return bound(updateIf, cid, RowKey.before(number), columns)
        .setInt("ttl", BEFORE_SECONDS)
        .setToNull("expected")
        .build();
  }

  public BoundStatement update(
      Cid cid, RowKey row, Map<String, ? extends @Nullable Object> columns, int ttl) {
    return bound(update, cid, row, columns).setInt("ttl", ttl).build();
  }

  /// Writes a row without a condition. Only a bulk load may do this, before any conditional write.
  public BoundStatement load(Cid cid, RowKey row, Map<String, Object> columns, long timestamp) {
    return bound(load, cid, row, columns).setLong("stamp", timestamp).build();
  }

  /// Inserts a row on the condition that it does not exist.
  public BoundStatement insert(
      Cid cid, RowKey row, Map<String, ? extends @Nullable Object> columns, int ttl) {
    return bound(insert, cid, row, columns).setInt("ttl", ttl).build();
  }

  public BoundStatement delete(Cid cid, RowKey row) {
    return bound(delete, cid, row, Map.of()).build();
  }

  /// Deletes a row on the condition that it exists.
  public BoundStatement deleteIfThere(Cid cid, RowKey row) {
    return bound(deleteIfThere, cid, row, Map.of()).build();
  }

  /// Deletes the outcome of an operation on the condition of the time of its claim.
  public BoundStatement deleteIfDoneAt(Cid cid, RowKey row, Instant at) {
    return bound(deleteIf, cid, row, Map.of("op_at", at)).build();
  }

  private BoundStatementBuilder bound(
      PreparedStatement statement,
      Cid cid,
      RowKey row,
      Map<String, ? extends @Nullable Object> columns) {
    BoundStatementBuilder builder =
        statement
            .boundStatementBuilder()
            .setInt("slot", slots.of(cid))
            .setByteBuffer("cid", ByteBuffer.wrap(cid.bytes()))
            .setByte("part", row.part())
            .setByteBuffer("row_key", row.key());
    return setAll(builder, columns);
  }

  /// Binds columns to the markers with their names.
  BoundStatementBuilder setAll(
      BoundStatementBuilder statement, Map<String, ? extends @Nullable Object> columns) {
    BoundStatementBuilder builder = statement;
    for (Map.Entry<String, ? extends @Nullable Object> column : columns.entrySet()) {
      builder = set(builder, column.getKey(), column.getValue());
    }
    return builder;
  }

  private BoundStatementBuilder set(
      BoundStatementBuilder builder, String name, @Nullable Object value) {
    return switch (value) {
      case null -> builder.setToNull(name);
      case Boolean truth -> builder.setBoolean(name, truth);
      case Byte number -> builder.setByte(name, number);
      case Integer number -> builder.setInt(name, number);
      case Long number -> builder.setLong(name, number);
      case Instant time -> builder.setInstant(name, time);
      case String text -> builder.setString(name, text);
      case ByteBuffer bytes -> builder.setByteBuffer(name, bytes);
      default -> setCollection(builder, name, value);
    };
  }

  @SuppressWarnings("unchecked") // What a collection has is known by the column's name.
  private BoundStatementBuilder setCollection(
      BoundStatementBuilder builder, String name, Object value) {
    switch (name) {
      case "requests" -> {
        List<UdtValue> refs = new ArrayList<>();
        for (RequestRef ref : (List<RequestRef>) value) {
          refs.add(udt(ref));
        }
        return builder.setList(name, refs, UdtValue.class);
      }
      case "placements" -> {
        Map<String, UdtValue> placements = new TreeMap<>();
        ((Map<String, Placement>) value)
            .forEach((peer, placement) -> placements.put(peer, udt(placement)));
        return builder.setMap(name, placements, String.class, UdtValue.class);
      }
      case "metadata" -> {
        return builder.setMap(name, (Map<String, String>) value, String.class, String.class);
      }
      case "tags" -> {
        return builder.setSet(name, (Set<String>) value, String.class);
      }
      default -> {
        return builder.setList(name, (List<String>) value, String.class);
      }
    }
  }

  private UdtValue udt(RequestRef ref) {
    return refType
        .newValue()
        .setByteBuffer("id", Columns.bytes(ref.id()))
        .setBoolean("keyed", ref.keyed())
        .setByte("mode", Columns.modeAndState(ref))
        .setInt("rf_min", ref.replicationMin())
        .setInt("rf_max", ref.replicationMax());
  }

  private UdtValue udt(Placement placement) {
    UdtValue value =
        placementType
            .newValue()
            .setByte("status", (byte) placement.status().number())
            .setLong("epoch", placement.epoch())
            .setInt("attempts", placement.attempts())
            .setString("error", EvidenceNote.write(placement))
            .setLong("assigned", placement.assigned().toEpochMilli())
            .setLong("observed", placement.observed().toEpochMilli());
    Instant due = placement.due();
    return due == null ? value : value.setLong("due", due.toEpochMilli());
  }

  // ---- rows

  /// Returns the number of the last change in a pin's row, without decoding the pin.
  public static long number(GettableByName row) {
    return row.getLong(row.isNull("number") ? "version" : "number");
  }

  /// Decodes the pin from a row of part 0 or 3 that includes its slot, and reads uncached pages.
  ///
  /// @throws ProblemException `storage_corrupt` if a page is missing or damaged
  public Stored stored(Cid cid, Row row) {
    List<RequestPage> found = pages.find(row.getInt("slot"), cid, PageRows.names(row));
    if (found == null) {
      throw new ProblemException(RequestPageCache.missing(cid));
    }
    return stored(cid, row, found);
  }

  /// Decodes a pin's row or former state.
  ///
  /// @param pages those that the row [names][PageRows#names], in order
  public static Stored stored(Cid cid, GettableByName row, List<RequestPage> pages) {
    if (row.isNull("version")) {
      return Stored.NOTHING;
    }
    long version = row.getLong("version");
    long number = number(row);
    if (row.getBoolean("gone")) {
      return new Stored(null, version, number, 0);
    }
    List<RequestRef> refs = new ArrayList<>();
    for (UdtValue ref : list(row, "requests", UdtValue.class)) {
      refs.add(
          new RequestRef(
                  id(Objects.requireNonNull(ref.getByteBuffer("id"))),
                  ref.getBoolean("keyed"),
                  Columns.mode((byte) (ref.getByte("mode") & 1)),
                  ref.getInt("rf_min"),
                  ref.getInt("rf_max"))
              .withStateCode(ref.getByte("mode") >> 1));
    }
    SortedMap<String, Placement> placements = new TreeMap<>();
    map(row, "placements", UdtValue.class).forEach((peer, udt) -> placements.put(peer, of(udt)));
    Requests requests = Requests.of(pages, refs);
    Pin pin =
        new Pin(
            cid,
            Columns.spec(row),
            time(row, "created", "created_nanos"),
            RequestRef.leading(requests.kinds()),
            requests,
            list(row, "allocations", String.class),
            placements,
            PinStatus.of(row.getByte("status")),
            row.getLong("size"),
            Objects.requireNonNull(row.getInstant("updated")),
            version);
    return new Stored(Columns.fromStored(pin), version, number, row.getLong("lead_version"));
  }

  /// Decodes a request from a row of part 1 or 4.
  public static PinRequest request(RequestId id, Cid cid, GettableByName row, PinStatus status) {
    return new PinRequest(
        id,
        cid,
        row.getBoolean("keyed"),
        Columns.spec(row),
        time(row, "created", "created_nanos"),
        status,
        row.getLong("version"));
  }

  public static RequestId id(ByteBuffer bytes) {
    return new RequestId(
        new UUID(bytes.getLong(bytes.position()), bytes.getLong(bytes.position() + 8)));
  }

  public static Cid cid(GettableByName row) {
    return cid(Objects.requireNonNull(row.getByteBuffer("cid")));
  }

  static Cid cid(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return Cid.of(bytes);
  }

  static <T> List<T> list(GettableByName row, String name, Class<T> type) {
    return Objects.requireNonNullElse(row.getList(name, type), List.of());
  }

  static <T> Map<String, T> map(GettableByName row, String name, Class<T> type) {
    return Objects.requireNonNullElse(row.getMap(name, String.class, type), Map.of());
  }

  static Instant time(GettableByName row, String millis, String nanos) {
    return Objects.requireNonNull(row.getInstant(millis)).plusNanos(row.getInt(nanos));
  }

  private static Placement of(UdtValue udt) {
    return EvidenceNote.read(
        new Placement(
            PlacementStatus.of(udt.getByte("status")),
            udt.getLong("epoch"),
            udt.getInt("attempts"),
            Objects.requireNonNullElse(udt.getString("error"), ""),
            Instant.ofEpochMilli(udt.getLong("assigned")),
            Instant.ofEpochMilli(udt.getLong("observed")),
            udt.isNull("due") ? null : Instant.ofEpochMilli(udt.getLong("due"))));
  }
}
