package dev.pinfold.backup;

import java.util.ArrayList;
import java.util.List;

/// Makes one piece of many neighbours: a piece a second would else be 30 million objects a year.
/// Pieces that are yet to be merged stay in memory, so the archive is neither listed nor read.
///
/// For one thread.
final class Merging {

  private static final int NEIGHBOURS = 32;

  /// Size that a merged piece does not exceed.
  private static final int BYTES_MAX = 4 << 20;

  /// @param level how often its entries were merged
  private record Open(PackedPiece packed, int level) {}

  private final Archive archive;

  /// Neighbours in their order; levels never rise.
  private final List<Open> open = new ArrayList<>();

  Merging(Archive archive) {
    this.archive = archive;
  }

  /// Takes a piece that was archived, and merges what can be. After a failure the parts stay as
  /// they are.
  void add(PackedPiece next) {
    if (!open.isEmpty() && !continues(open.getLast().packed.piece(), next.piece())) {
      open.clear();
    }
    if (open.stream().mapToLong(one -> one.packed.content().length).sum() + next.content().length
        > BYTES_MAX) {
      if (open.size() > 1) {
        mergeLast(open.size());
      }
      open.clear();
    }
    open.add(new Open(next, 0));
    while (open.size() >= NEIGHBOURS
        && open.get(open.size() - NEIGHBOURS).level == open.getLast().level) {
      mergeLast(NEIGHBOURS);
    }
  }

  private static boolean continues(Piece last, Piece next) {
    return next.term() == last.term()
        && next.end().branch() == last.end().branch()
        && next.follows(last.end());
  }

  private void mergeLast(int count) {
    List<Open> last = open.subList(open.size() - count, open.size());
    int level = last.getFirst().level + 1;
    List<PackedPiece> parts = last.stream().map(Open::packed).toList();
    last.clear();
    PackedPiece merged = PackedPiece.merged(parts);
    archive.put(merged.piece().name(), merged.content());
    open.add(new Open(merged, level));
    archive.delete(parts.stream().map(part -> part.piece().name()).toList());
  }
}
