package dev.pinfold.backup;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdInputStream;
import dev.pinfold.documents.storage.Envelope;
import dev.pinfold.documents.storage.JournalEntry;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;

/// A journal segment with its content: length-prefixed entries, compressed with Zstandard.
/// Concatenating the contents of adjacent segments gives the content of the merged segment.
record PackedSegment(JournalSegment segment, byte[] content) {

  static PackedSegment of(long term, List<JournalEntry> entries) {
    ByteBuffer plain =
        ByteBuffer.allocate(entries.stream().mapToInt(entry -> Integer.BYTES + entry.size()).sum());
    entries.forEach(entry -> plain.putInt(entry.size()).put(entry.bytes()));
    byte[] content = Zstd.compress(plain.array());
    Envelope first = entries.getFirst().envelope();
    return new PackedSegment(
        new JournalSegment(
            term,
            first.number(),
            Integer.toUnsignedLong(first.before()),
            first.time(),
            Position.of(entries.getLast().envelope()),
            content.length),
        content);
  }

  static PackedSegment merged(List<PackedSegment> neighbours) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    neighbours.forEach(one -> all.writeBytes(one.content));
    JournalSegment first = neighbours.getFirst().segment;
    return new PackedSegment(
        new JournalSegment(
            first.term(),
            first.first(),
            first.before(),
            first.from(),
            neighbours.getLast().segment.end(),
            all.size()),
        all.toByteArray());
  }

  /// Reads the entries and verifies the checksum of each.
  ///
  /// @param each receives an entry and returns whether to continue
  /// @throws dev.pinfold.base.ProblemException `journal_damaged`, `journal_newer`
  void read(Predicate<JournalEntry> each) throws IOException {
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(
                new ZstdInputStream(new ByteArrayInputStream(content)), 1 << 16))) {
      boolean more = true;
      for (long entry = segment.first(); more && entry <= segment.end().entry(); entry++) {
        more = each.test(JournalEntry.of(in.readNBytes(in.readInt())));
      }
    }
  }
}
