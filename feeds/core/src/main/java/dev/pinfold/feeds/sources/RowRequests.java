package dev.pinfold.feeds.sources;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.MovablePinStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/// Reads the requests of one CID for a row of limited size. The row gets every request with its
/// owner and times, so bills stay exact. If the names, tags and metadata together exceed a limit,
/// the largest requests are [truncated][PinRow#TRUNCATED] until the others fit. The result does not
/// depend on the heap size, so all servers produce the same row.
final class RowRequests {
  private static final int TEXT_BYTES_MAX = 4 << 20;
  private static final int TRUNCATED_NAME_BYTES = 128;
  private static final int READ_MAX = (int) (MemoryPool.batchBytes() / (64 << 10));

  private record Kept(int index, long bytes) {}

  private RowRequests() {}

  /// Returns the requests that still exist, in the order of their ids.
  static List<PinRequest> read(MovablePinStore store, List<RequestId> ids) {
    List<PinRequest> requests = new ArrayList<>(ids.size());
    PriorityQueue<Kept> kept =
        new PriorityQueue<>(
            Comparator.comparingLong(Kept::bytes).thenComparingInt(Kept::index).reversed());
    long total = 0;
    for (int at = 0; at < ids.size(); at += READ_MAX) {
      for (PinRequest request :
          store.requests(ids.subList(at, Math.min(ids.size(), at + READ_MAX)))) {
        if (request == null) {
          continue;
        }
        PinRequest shown = withoutHints(request);
        long bytes = textBytes(shown.spec());
        kept.add(new Kept(requests.size(), bytes));
        requests.add(shown);
        total += bytes;
        while (total > TEXT_BYTES_MAX) {
          Kept largest = kept.remove();
          requests.set(largest.index(), truncated(requests.get(largest.index())));
          total -= largest.bytes();
        }
      }
    }
    return requests;
  }

  /// Drops origins and preferred peers, which can be large and which no sink stores.
  private static PinRequest withoutHints(PinRequest request) {
    PinSpec spec = request.spec();
    return spec.origins().isEmpty() && spec.userAllocations().isEmpty()
        ? request
        : with(request, spec.toBuilder().origins(List.of()).userAllocations(List.of()));
  }

  private static PinRequest truncated(PinRequest request) {
    String name = request.spec().name();
    int end = 0;
    for (int bytes = 0; end < name.length(); end++) {
      bytes += jsonBytes(name.charAt(end));
      if (bytes > TRUNCATED_NAME_BYTES) {
        end -= Character.isLowSurrogate(name.charAt(end)) ? 1 : 0;
        break;
      }
    }
    return with(
        request,
        request.spec().toBuilder()
            .name(name.substring(0, end))
            .tags(List.of())
            .metadata(Map.of(PinRow.TRUNCATED, "true")));
  }

  private static PinRequest with(PinRequest request, PinSpec.Builder spec) {
    return new PinRequest(
        request.id(),
        request.cid(),
        request.keyed(),
        spec.build(),
        request.created(),
        request.status(),
        request.version());
  }

  /// Returns a size that covers the name, tags and metadata both on the heap and as JSON.
  private static long textBytes(PinSpec spec) {
    long bytes = 128L * (spec.metadata().size() + spec.tags().size()) + jsonBytes(spec.name());
    for (Map.Entry<String, String> entry : spec.metadata().entrySet()) {
      bytes += jsonBytes(entry.getKey()) + jsonBytes(entry.getValue());
    }
    for (String tag : spec.tags()) {
      bytes += jsonBytes(tag);
    }
    return bytes;
  }

  private static long jsonBytes(String text) {
    long bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      bytes += jsonBytes(text.charAt(i));
    }
    return bytes;
  }

  private static int jsonBytes(char c) {
    if (c < ' ' || Character.isSurrogate(c)) {
      return 6;
    }
    if (c == '"' || c == '\\') {
      return 2;
    }
    return c < 0x80 ? 1 : 3;
  }
}
