package dev.pinfold.documents.value;

import java.nio.charset.StandardCharsets;

/// A step from a container to one of its parts, in terms of the packed form. A list of steps is a
/// stable address: it does not change when other parts of the document are added or removed.
public sealed interface Step {

  /// The schema node of the part.
  int node();

  /// To a member that has a node of its own.
  record Field(int node) implements Step {}

  /// To a member of a map.
  ///
  /// @param node the map's `{*}`
  record Entry(int node, String name) implements Step {
    byte[] utf8() {
      return name.getBytes(StandardCharsets.UTF_8);
    }
  }

  /// To an element of an array.
  ///
  /// @param node the array's `[*]`
  /// @param id the element's stable id
  record Element(int node, int id) implements Step {}
}
