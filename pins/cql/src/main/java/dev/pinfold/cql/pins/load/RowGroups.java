package dev.pinfold.cql.pins.load;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import dev.pinfold.base.sort.ExternalSorter;
import dev.pinfold.cql.session.RowCodec;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Groups rows by partition before they are sorted, so that most records have many rows. Not
/// thread-safe.
final class RowGroups {

  private static final int GROUP_BYTES = 8 << 10;
  private static final int OPEN_MAX = 1_024;

  private final RowCodec codec;
  private final ExternalSorter sorter;

  /// The open groups by partition, the least recently used first.
  private final Map<ByteBuffer, ByteArrayOutputStream> open = new LinkedHashMap<>(16, 0.75f, true);

  private long written;

  RowGroups(RowCodec codec, ExternalSorter sorter) {
    this.codec = codec;
    this.sorter = sorter;
  }

  void add(BoundStatement row) {
    ByteBuffer partition = ByteBuffer.wrap(codec.partition(row));
    ByteArrayOutputStream group =
        open.computeIfAbsent(partition, _ -> new ByteArrayOutputStream(0));
    group.writeBytes(codec.encode(List.of(row)));
    if (group.size() >= GROUP_BYTES) {
      write(partition);
    } else if (open.size() > OPEN_MAX) {
      write(open.keySet().iterator().next());
    }
  }

  private void write(ByteBuffer partition) {
    ByteArrayOutputStream group = open.remove(partition);
    if (group != null) {
      sorter.add(ByteUtils.getArray(partition), group.toByteArray());
      written++;
    }
  }

  /// Adds the open groups to the sorter, and returns the number of all groups.
  long finish() {
    List.copyOf(open.keySet()).forEach(this::write);
    return written;
  }
}
