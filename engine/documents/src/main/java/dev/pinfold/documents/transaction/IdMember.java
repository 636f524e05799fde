package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.value.Edit;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.Step;
import dev.pinfold.documents.value.ValueType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Handles the `_id` field, which represents a document's id in JSON but is not stored in the
/// document.
public final class IdMember {

  static final String NAME = "_id";

  private IdMember() {}

  /// The position of the member in a packed document, or -1.
  private static int find(byte[] packed, NodeNames names) {
    int node = names.findField(NodeNames.ROOT, NAME);
    return node == NodeNames.NONE || Packed.type(packed, 0) != ValueType.OBJECT
        ? -1
        : Packed.findField(packed, 0, NodeNames.ROOT, node);
  }

  /// Reads the id from a packed document, or null if it has no such member.
  ///
  /// @throws ProblemException `invalid_id` if it is neither a string nor an integer
  public static @Nullable String read(byte[] packed, NodeNames names) {
    int at = find(packed, names);
    return at < 0 ? null : text(packed, at, NAME);
  }

  /// Converts the string or integer at `pos` to an id.
  ///
  /// @param place its path, for the message
  /// @throws ProblemException `invalid_id`
  public static String text(byte[] b, int pos, String place) {
    return switch (Packed.type(b, pos)) {
      case STRING ->
          new String(
              b, Packed.textStart(b, pos), Packed.textLength(b, pos), StandardCharsets.UTF_8);
      case INTEGER -> Long.toString(Packed.integerAt(b, pos));
      case NULL, BOOLEAN, DECIMAL, OBJECT, ARRAY ->
          throw invalid(
              "the id at "
                  + place
                  + " is of type "
                  + Packed.type(b, pos).label()
                  + "; an id must be a string or an integer");
    };
  }

  /// Removes the `_id` field; returns the same array if the field is absent.
  ///
  /// @throws ProblemException `invalid_id` if the field differs from `id`
  public static byte[] strip(byte[] packed, String id, NodeNames names) {
    String named = read(packed, names);
    if (named == null) {
      return packed;
    }
    if (!named.equals(id)) {
      throw invalid("the document's _id field is \"" + named + "\", but its id is \"" + id + "\"");
    }
    return without(packed, names);
  }

  /// Removes the `_id` field without checking its value; returns the same array if it is absent.
  public static byte[] without(byte[] packed, NodeNames names) {
    return find(packed, names) < 0
        ? packed
        : new Edit.Remove(List.of(new Step.Field(names.findField(NodeNames.ROOT, NAME))))
            .apply(packed, NodeNames.ROOT);
  }

  /// Refuses a write to the member.
  static void refuse(Path path) {
    if (path.segments().getFirst() instanceof Path.Name(String name) && name.equals(NAME)) {
      throw invalid("_id is the document's id and cannot be changed");
    }
  }

  private static ProblemException invalid(String what) {
    return new ProblemException(Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_ID, what));
  }
}
