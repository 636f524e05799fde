package dev.pinfold.cql.pins.load;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import dev.pinfold.base.sort.SortRecord;
import dev.pinfold.cql.pins.changes.Events;
import dev.pinfold.cql.pins.rows.Columns;
import dev.pinfold.cql.pins.rows.PageRows;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.session.RowCodec;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestPage;
import dev.pinfold.pins.PinImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Encodes the input of a load. Records sort by partition and CID, and then by descending rank.
///
/// ```
/// key    partition cid rank:8
/// value  length:4, the rows of `pins` (pin, pages, requests), the rows of `pin_events`
/// ```
///
/// @param upgraded whether pins may have pages
record PinRecords(PinRows rows, Events events, RowCodec codec, long number, boolean upgraded) {

  /// The length of an encoded partition of `pins`.
  private static final int PARTITION_BYTES = 1 + Long.BYTES + Integer.BYTES;

  /// A decoded record.
  ///
  /// @param rows the encoded rows of the primary data
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Decoded(
      Pin pin,
      List<PinRequest> requests,
      byte[] partition,
      byte[] rows,
      List<BoundStatement> events) {}

  SortRecord encode(PinImage image, long rank) {
    Pin imported = image.pin();
    if (imported == null) {
      throw new IllegalArgumentException("a bulk load cannot remove a pin: " + image.cid());
    }
    Pin pin = PageRows.arranged(imported, upgraded);
    Cid cid = pin.cid();
    List<BoundStatement> primary = new ArrayList<>();
    for (RequestPage page : pin.requests().pages()) {
      primary.add(rows.load(cid, RowKey.page(page.name()), PageRows.columns(page), number));
    }
    long leadVersion = 0;
    for (PinRequest request : image.requests()) {
      if (request.id().equals(pin.lead())) {
        leadVersion = request.version();
      } else {
        primary.add(rows.load(cid, RowKey.request(request.id()), Columns.of(request), number));
      }
    }
    primary.addFirst(rows.load(cid, RowKey.OF_PIN, Columns.of(pin, number, leadVersion), number));
    byte[] first = codec.encode(primary);
    byte[] second =
        codec.encode(events.writes(cid, number, Events.kept(image.events().reversed())));
    byte[] id = cid.bytes();
    return SortRecord.of(
        ByteBuffer.allocate(PARTITION_BYTES + id.length + Long.BYTES)
            .put(codec.partition(primary.getFirst()))
            .put(id)
            .putLong(rank ^ Long.MAX_VALUE)
            .array(),
        ByteBuffer.allocate(Integer.BYTES + first.length + second.length)
            .putInt(first.length)
            .put(first)
            .put(second)
            .array());
  }

  /// Returns whether two keys belong to the same CID.
  static boolean isSamePin(byte[] key, byte[] other) {
    return key.length == other.length
        && Arrays.equals(key, 0, key.length - Long.BYTES, other, 0, key.length - Long.BYTES);
  }

  Decoded decode(byte[] key, byte[] value) {
    int end = Integer.BYTES + ByteBuffer.wrap(value).getInt();
    byte[] encoded = Arrays.copyOfRange(value, Integer.BYTES, end);
    List<BoundStatement> primary = codec.values(encoded);
    Cid cid = PinRows.cid(primary.getFirst());
    List<RequestPage> pages = new ArrayList<>();
    for (String name : PageRows.names(primary.getFirst())) {
      pages.add(Objects.requireNonNull(PageRows.decode(name, primary.get(1 + pages.size()))));
    }
    Stored stored = PinRows.stored(cid, primary.getFirst(), pages);
    Pin pin = Objects.requireNonNull(stored.pin());
    List<PinRequest> requests = new ArrayList<>();
    PinRequest lead = stored.lead();
    if (lead != null) {
      requests.add(lead);
    }
    for (BoundStatement row : primary.subList(1 + pages.size(), primary.size())) {
      RequestId id = PinRows.id(Objects.requireNonNull(row.getByteBuffer("row_key")));
      requests.add(PinRows.request(id, cid, row, pin.statusOf(id)));
    }
    return new Decoded(
        pin,
        requests,
        Arrays.copyOf(key, PARTITION_BYTES),
        encoded,
        codec.decode(Arrays.copyOfRange(value, end, value.length)));
  }
}
