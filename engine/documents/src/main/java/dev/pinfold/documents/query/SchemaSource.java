package dev.pinfold.documents.query;

import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.schema.SchemaNode;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A document source that uses the collection's schema to infer which paths and types can occur.
public abstract class SchemaSource implements DocumentSource {
  private final boolean uncounted;

  /// @param uncounted whether there may be values that the schema has not counted yet
  protected SchemaSource(boolean uncounted) {
    this.uncounted = uncounted;
  }

  protected abstract Schema schema();

  @Override
  public boolean mayHaveArrays(Path path) {
    Schema schema = schema();
    int node = NodeNames.ROOT;
    for (Path.Segment segment : path.segments()) {
      if (node == NodeNames.NONE) {
        return false;
      }
      if (schema.findElement(node) != NodeNames.NONE) {
        return true;
      }
      if (!(segment instanceof Path.Name(String name))) {
        return true;
      }
      int child = schema.findField(node, name);
      node = child != NodeNames.NONE ? child : schema.findEntry(node);
    }
    return node != NodeNames.NONE && schema.findElement(node) != NodeNames.NONE;
  }

  @Override
  public boolean mayHave(Path path) {
    return mayHave(NodeNames.ROOT, path.segments(), _ -> true);
  }

  @Override
  public boolean mayHave(Path path, ValueType type) {
    // A transaction's own values are counted when it commits.
    return mayHave(
        NodeNames.ROOT, path.segments(), node -> uncounted || schema().node(node).hasSeen(type));
  }

  private boolean mayHave(int node, List<Path.Segment> segments, IntPredicate last) {
    if (node == NodeNames.NONE) {
      return false;
    }
    if (segments.isEmpty()) {
      return last.test(node);
    }
    if (!(segments.getFirst() instanceof Path.Name(String name))) {
      return true;
    }
    List<Path.Segment> rest = segments.subList(1, segments.size());
    int element = schema().findElement(node);
    return mayHave(member(node, name), rest, last)
        || (element != NodeNames.NONE
            && (mayHave(member(element, name), rest, last)
                || (Character.isDigit(name.isEmpty() ? ' ' : name.charAt(0))
                    && mayHave(element, rest, last))));
  }

  @Override
  public @Nullable String wrapper(Path path) {
    if (uncounted || mayHaveArrays(path)) {
      return null;
    }
    int node = NodeNames.ROOT;
    for (Path.Segment segment : path.segments()) {
      node = segment instanceof Path.Name(String name) ? member(node, name) : NodeNames.NONE;
      if (node == NodeNames.NONE) {
        return null;
      }
    }
    SchemaNode object = schema().node(node);
    if (object.entry() != null || object.fieldCount() != 1) {
      return null;
    }
    SchemaNode only = object.fields().getFirst();
    return Stream.of(ValueType.values())
            .allMatch(type -> type == ValueType.STRING || !only.hasSeen(type))
        ? only.name()
        : null;
  }

  private int member(int node, String name) {
    int child = schema().findField(node, name);
    return child != NodeNames.NONE ? child : schema().findEntry(node);
  }

  @Override
  public long values(Path path) {
    return values(schema().root(), path.segments(), 0);
  }

  private long values(@Nullable SchemaNode node, List<Path.Segment> segments, int i) {
    if (node == null) {
      return 0;
    }
    SchemaNode element = node.element();
    if (i == segments.size()) {
      return element == null
          ? node.count()
          : node.count() - node.count(ValueType.ARRAY) + element.count();
    }
    return switch (segments.get(i)) {
      case Path.Name(String name) -> {
        int child = schema().findField(node.id(), name);
        yield values(element, segments, i)
            + values(
                child == NodeNames.NONE ? node.entry() : schema().node(child), segments, i + 1);
      }
      case Path.AnyMember _ -> {
        long all = values(element, segments, i) + values(node.entry(), segments, i + 1);
        for (SchemaNode field : node.fields()) {
          all += values(field, segments, i + 1);
        }
        yield all;
      }
      case Path.AnyElement _, Path.Position _, Path.ElementId _ -> values(element, segments, i + 1);
    };
  }
}
