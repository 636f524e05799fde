package dev.pinfold.documents.query;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.value.JsonWriter;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// A projection: the paths of the results to include, or those to exclude. Paths traverse arrays.
public final class Projection {

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          // The default pool is thread-local, which does not help short-lived virtual threads.
          .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
          .build();

  /// The whole document, with its id as `_id`.
  public static final Projection ALL = new Projection(false, new Tree(), true);

  /// The whole document without its id, as it was put.
  public static final Projection BODY = new Projection(false, new Tree(), false);

  /// A tree of the projected paths.
  private static final class Tree {
    private final Map<String, Tree> below = new TreeMap<>();

    /// Whether it was named itself, with all below it.
    private boolean whole;

    /// Whether a number names what is wanted of an array.
    private boolean hasPositions() {
      return below.keySet().stream().anyMatch(name -> Reach.position(name) >= 0);
    }
  }

  private final boolean include;
  private final Tree tree;
  private final boolean withId;

  private Projection(boolean include, Tree tree, boolean withId) {
    this.include = include;
    this.tree = tree;
    this.withId = withId;
  }

  /// Parses `{"a": 1, "b.c": 1}` (include) or `{"x": 0}` (exclude). The id comes with it, unless
  /// `"_id": 0` leaves it out; `{"_id": 1}` is the id alone. A number behind an array is a
  /// position.
  ///
  /// @throws ProblemException `invalid_projection`
  public static Projection parse(String json) {
    Map<String, Long> flags =
        Flags.parse(
            json,
            ErrorCodes.INVALID_PROJECTION,
            "a projection must be an object such as {\"name\": 1} or {\"x\": 0}");
    Long id = flags.remove("_id");
    boolean includes =
        flags.isEmpty()
            ? id != null && id != 0
            : flags.values().stream().anyMatch(flag -> flag != 0);
    Tree tree = new Tree();
    flags.forEach(
        (name, flag) -> {
          if ((flag != 0) != includes) {
            throw wrong("a projection cannot mix included (1) and excluded (0) paths");
          }
          Tree at = tree;
          for (Path.Segment segment : Path.parse(name).segments()) {
            if (!(segment instanceof Path.Name(String part)) || part.startsWith("$")) {
              throw wrong(
                  "a projection path may contain only field names and array positions: " + name);
            }
            at = at.below.computeIfAbsent(part, _ -> new Tree());
          }
          at.whole = true;
        });
    return new Projection(includes, tree, id == null || id != 0);
  }

  private static ProblemException wrong(String what) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_PROJECTION, what));
  }

  /// Writes the projected parts of a document as JSON.
  public byte[] toJson(String id, byte[] packed, NodeNames names) {
    if (tree.below.isEmpty() && !include) {
      return withId
          ? JsonWriter.toJsonWithId(packed, 0, names, id)
          : JsonWriter.toJson(packed, 0, NodeNames.ROOT, names);
    }
    try (ByteArrayBuilder out = new ByteArrayBuilder(256)) {
      try (JsonGenerator generator = FACTORY.createGenerator(out)) {
        generator.writeStartObject();
        if (withId) {
          generator.writeStringField("_id", id);
        }
        if (Packed.type(packed, 0) == ValueType.OBJECT) {
          members(packed, 0, NodeNames.ROOT, tree, names, generator);
        }
        generator.writeEndObject();
      }
      return out.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected I/O error on a byte array", e);
    }
  }

  private void members(
      byte[] b, int pos, int node, Tree at, NodeNames names, JsonGenerator generator)
      throws IOException {
    Packed.Members members = new Packed.Members(b, pos, node);
    while (members.next()) {
      String name =
          members.isEntry()
              ? new String(members.name(), StandardCharsets.UTF_8)
              : names.name(members.node());
      int child = members.isEntry() ? names.findEntry(node) : members.node();
      Tree below = at.below.get(name);
      if (below == null) {
        if (!include) {
          generator.writeFieldName(name);
          JsonWriter.write(b, members.value(), child, names, generator);
        }
      } else if (below.whole) {
        if (include) {
          generator.writeFieldName(name);
          JsonWriter.write(b, members.value(), child, names, generator);
        }
      } else if (!include || Packed.isContainer(b, members.value())) {
        generator.writeFieldName(name);
        part(b, members.value(), child, below, names, generator);
      }
    }
  }

  private void part(byte[] b, int pos, int node, Tree at, NodeNames names, JsonGenerator generator)
      throws IOException {
    switch (Packed.type(b, pos)) {
      case OBJECT -> {
        generator.writeStartObject();
        members(b, pos, node, at, names, generator);
        generator.writeEndObject();
      }
      case ARRAY -> {
        generator.writeStartArray();
        Packed.Elements elements = new Packed.Elements(b, pos);
        int element = names.findElement(node);
        boolean only = include && at.hasPositions();
        for (int i = 0; elements.next(); i++) {
          Tree below = at.below.get(Integer.toString(i));
          if (below != null && below.whole) {
            if (include) {
              JsonWriter.write(b, elements.value(), element, names, generator);
            }
          } else if (!include
              || (Packed.isContainer(b, elements.value()) && (below != null || !only))) {
            part(b, elements.value(), element, below == null ? at : below, names, generator);
          }
        }
        generator.writeEndArray();
      }
      default -> JsonWriter.write(b, pos, node, names, generator);
    }
  }
}
