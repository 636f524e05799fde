package dev.pinfold.backup;

import java.util.ArrayList;
import java.util.List;

/// Merges adjacent journal segments. Without merging, one segment per second would be 30 million
/// objects per year. Segments that await merging stay in memory, so the archive is neither listed
/// nor read.
///
/// Not thread-safe.
final class SegmentMerger {

  private static final int NEIGHBOURS = 32;

  /// The maximum size of a merged segment.
  private static final int BYTES_MAX = 4 << 20;

  /// @param level how many times its entries have been merged
  private record Open(PackedSegment packed, int level) {}

  private final Archive archive;

  /// Adjacent segments in journal order. Levels never increase along the list.
  private final List<Open> open = new ArrayList<>();

  SegmentMerger(Archive archive) {
    this.archive = archive;
  }

  /// Adds an archived segment and performs any merges that are due. After a failure, the input
  /// segments stay unmerged.
  void add(PackedSegment next) {
    if (!open.isEmpty() && !continues(open.getLast().packed.segment(), next.segment())) {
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

  private static boolean continues(JournalSegment last, JournalSegment next) {
    return next.term() == last.term()
        && next.end().branch() == last.end().branch()
        && next.follows(last.end());
  }

  private void mergeLast(int count) {
    List<Open> last = open.subList(open.size() - count, open.size());
    int level = last.getFirst().level + 1;
    List<PackedSegment> parts = last.stream().map(Open::packed).toList();
    last.clear();
    PackedSegment merged = PackedSegment.merged(parts);
    archive.put(merged.segment().name(), merged.content());
    open.add(new Open(merged, level));
    archive.delete(parts.stream().map(part -> part.segment().name()).toList());
  }
}
