package dev.pinfold.gateway.dag;

import dev.pinfold.content.blocks.FileName;
import dev.pinfold.model.Cid;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A path below a root, with the CID of each segment.
///
/// @param parent null for the root
/// @param depth the number of segments
public record DagPath(@Nullable DagPath parent, FileName name, Cid cid, int depth) {

  /// The deepest nesting of directories, and of the nodes of a file.
  public static final int DEPTH_MAX = 256;

  public static DagPath of(Cid root) {
    return new DagPath(null, new FileName(""), root, 0);
  }

  /// Appends a segment.
  ///
  /// @throws DagException if the path becomes too deep
  public DagPath child(FileName segment, Cid target) {
    if (depth == DEPTH_MAX) {
      throw DagException.unsupported(target, "its path has more than " + DEPTH_MAX + " segments");
    }
    return new DagPath(this, segment, target, depth + 1);
  }

  /// Returns this path and its ancestors, starting with the root.
  public List<DagPath> prefixes() {
    List<DagPath> prefixes = new ArrayList<>(depth + 1);
    for (DagPath at = this; at != null; at = at.parent) {
      prefixes.add(at);
    }
    return prefixes.reversed();
  }

  /// Passes each CID along the path, with the part of the path below it.
  public void forEachSuffix(BiConsumer<Cid, String> action) {
    String below = "";
    for (DagPath at = this; at != null; at = at.parent) {
      action.accept(at.cid, below);
      below = below.isEmpty() ? at.name.text() : at.name.text() + "/" + below;
    }
  }
}
