package dev.pinfold.cql.pins.stats;

import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.Placement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sums of pins and bytes by slot range.
///
/// Safe for use by many threads.
public final class RangeSizes {

  // The sizes of the fixed-length columns.
  private static final int PIN_BYTES = 80;
  private static final int PLACEMENT_BYTES = 60;
  private static final int REQUEST_BYTES = 100;

  private final Slots slots;
  final AtomicLongArray pins = new AtomicLongArray(SlotRange.COUNT);
  final AtomicLongArray bytes = new AtomicLongArray(SlotRange.COUNT);

  RangeSizes(Slots slots) {
    this.slots = slots;
  }

  /// Returns the sums, for [#add(List)].
  public List<Long> values() {
    return IntStream.range(0, SlotRange.COUNT)
        .boxed()
        .flatMap(range -> Stream.of(pins.get(range), bytes.get(range)))
        .toList();
  }

  public void add(List<Long> values) {
    for (int range = 0; range < SlotRange.COUNT; range++) {
      pins.addAndGet(range, values.get(2 * range));
      bytes.addAndGet(range, values.get(2 * range + 1));
    }
  }

  int rangeOf(Cid cid) {
    return slots.of(cid) / ((1 << Slots.BITS) / SlotRange.COUNT);
  }

  /// Adds a pin with all its requests.
  public void add(Pin pin, List<PinRequest> requests) {
    add(rangeOf(pin.cid()), 1, pin, requests);
  }

  /// @param sign 1 to add, or -1 to subtract
  void add(int range, int sign, @Nullable Pin pin, List<PinRequest> requests) {
    long size = 0;
    if (pin != null) {
      pins.addAndGet(range, sign);
      size += PIN_BYTES + pin.cid().bytes().length;
      for (Map.Entry<String, Placement> each : pin.placements().entrySet()) {
        // The peer's name is also in the allocations.
        size += PLACEMENT_BYTES + 2L * each.getKey().length() + each.getValue().error().length();
      }
    }
    for (PinRequest request : requests) {
      size += REQUEST_BYTES + request.spec().textLength();
    }
    bytes.addAndGet(range, sign * size);
  }
}
