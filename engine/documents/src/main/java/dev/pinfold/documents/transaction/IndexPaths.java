package dev.pinfold.documents.transaction;

import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.schema.SchemaNode;
import dev.pinfold.documents.value.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Dependencies between written paths and index entries.
final class IndexPaths {

  private IndexPaths() {}

  /// The indexes that a write may change: those with a path at, above or below the written one.
  /// Array steps are ignored, as index paths traverse arrays.
  static List<IndexDefinition> touched(List<IndexDefinition> indexes, Path written) {
    if (indexes.isEmpty()) {
      return List.of();
    }
    List<IndexDefinition> touched = new ArrayList<>();
    for (IndexDefinition index : indexes) {
      for (Path path : index.sources()) {
        if (overlap(path, written)) {
          touched.add(index);
          break;
        }
      }
    }
    return touched;
  }

  private static boolean overlap(Path a, Path b) {
    List<@Nullable String> left = names(a);
    List<@Nullable String> right = names(b);
    for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
      String x = left.get(i);
      String y = right.get(i);
      if (x != null && y != null && !x.equals(y)) {
        return false;
      }
    }
    return true;
  }

  /// The names on a path; null matches any.
  private static List<@Nullable String> names(Path path) {
    List<@Nullable String> names = new ArrayList<>();
    for (Path.Segment segment : path.segments()) {
      switch (segment) {
        case Path.Name(String name) -> names.add(name);
        case Path.AnyMember _ -> names.add(null);
        case Path.Position _, Path.ElementId _, Path.AnyElement _ -> {}
      }
    }
    return names;
  }

  /// The paths that the entries of `indexes` are computed from. A writer of one of them locks the
  /// others too, so that entries never combine values that did not exist together.
  static Set<Path> readBy(List<IndexDefinition> indexes, Schema schema) {
    Set<Path> places = new LinkedHashSet<>();
    for (IndexDefinition index : indexes) {
      for (Path path : index.sources()) {
        places.add(upToArray(path, schema));
      }
    }
    return places;
  }

  private static Path upToArray(Path path, Schema schema) {
    @Nullable SchemaNode node = schema.root();
    Path place = Path.ROOT;
    for (Path.Segment segment : path.segments()) {
      if (!(segment instanceof Path.Name(String name))
          || (node != null && node.element() != null)) {
        return place;
      }
      place = place.then(segment);
      int child = node == null ? Schema.NONE : schema.findField(node.id(), name);
      node = child == Schema.NONE ? null : schema.node(child);
    }
    return place;
  }
}
