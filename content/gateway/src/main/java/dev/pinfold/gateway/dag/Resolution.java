package dev.pinfold.gateway.dag;

import dev.pinfold.content.blocks.FileName;
import dev.pinfold.model.Cid;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A resolved path.
///
/// @param steps the blocks that lead to the last one, in order
/// @param insideBlock whether the path ends at a field of a document, and not at a whole block
public record Resolution(DagPath path, List<Step> steps, boolean insideBlock) {

  /// A block that resolving has read.
  ///
  /// @param depth the number of segments that precede it
  public record Step(Cid cid, int depth) {}

  /// Resolves a path and checks each CID along it, without reading the last block. Returns null if
  /// the path does not exist.
  public static @Nullable Resolution of(Blocks blocks, Cid root, List<FileName> segments) {
    DagPath path = DagPath.of(root);
    List<Step> steps = new ArrayList<>();
    while (path.depth() < segments.size()) {
      Cid cid = path.cid();
      int depth = path.depth();
      List<FileName> rest = segments.subList(depth, segments.size());
      blocks.check(cid, rest.stream().map(FileName::text).collect(Collectors.joining("/")));
      steps.add(new Step(cid, depth));
      Documents.Field field;
      if (Documents.isDocument(cid)) {
        field = Documents.find(cid, blocks.read(cid), rest);
      } else {
        Cid entry =
            Directories.find(
                blocks,
                blocks.node(cid),
                rest.getFirst(),
                shard -> steps.add(new Step(shard, depth)));
        field = entry == null ? null : new Documents.Field(1, entry);
      }
      if (field == null) {
        return null;
      }
      Cid link = field.link();
      for (int i = 0; i < field.segments(); i++) {
        path = path.child(rest.get(i), link != null && i == field.segments() - 1 ? link : cid);
      }
      if (link == null) {
        steps.removeLast();
        return new Resolution(path, steps, true);
      }
    }
    blocks.check(path.cid(), "");
    return new Resolution(path, steps, false);
  }

  public Cid cid() {
    return path.cid();
  }
}
