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

/// A piece with its content: entries one after the other, each behind its length, packed with
/// Zstandard. The contents of neighbours, one behind the other, are the content of both.
record PackedPiece(Piece piece, byte[] content) {

  static PackedPiece of(long term, List<JournalEntry> entries) {
    ByteBuffer plain =
        ByteBuffer.allocate(entries.stream().mapToInt(entry -> Integer.BYTES + entry.size()).sum());
    entries.forEach(entry -> plain.putInt(entry.size()).put(entry.bytes()));
    byte[] content = Zstd.compress(plain.array());
    Envelope first = entries.getFirst().envelope();
    return new PackedPiece(
        new Piece(
            term,
            first.number(),
            Integer.toUnsignedLong(first.before()),
            first.time(),
            Position.of(entries.getLast().envelope()),
            content.length),
        content);
  }

  static PackedPiece merged(List<PackedPiece> neighbours) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    neighbours.forEach(one -> all.writeBytes(one.content));
    Piece first = neighbours.getFirst().piece;
    return new PackedPiece(
        new Piece(
            first.term(),
            first.first(),
            first.before(),
            first.from(),
            neighbours.getLast().piece.end(),
            all.size()),
        all.toByteArray());
  }

  /// Hands over its entries, each checked against its own checksum.
  ///
  /// @param each says whether to go on
  /// @throws dev.pinfold.base.ProblemException `journal_damaged`, `journal_newer`
  void read(Predicate<JournalEntry> each) throws IOException {
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(
                new ZstdInputStream(new ByteArrayInputStream(content)), 1 << 16))) {
      boolean more = true;
      for (long entry = piece.first(); more && entry <= piece.end().entry(); entry++) {
        more = each.test(JournalEntry.of(in.readNBytes(in.readInt())));
      }
    }
  }
}
