package dev.pinfold.documents.schema;

import dev.pinfold.documents.value.ValueType;
import java.util.HashSet;
import java.util.Set;

/// Decides whether an object is a map, meaning that its field names are data such as versions,
/// users or languages.
///
/// The counts of committed documents reveal this too late: an import encodes thousands of documents
/// ahead, and a single document can exceed the schema's size limit. The rule therefore also
/// inspects the names themselves.
final class MapRule {

  /// Minimum number of names of a map.
  static final int NAMES_MIN = 64;

  /// Names are rare if, on average, each occurs in fewer than one in this many objects.
  static final int RARITY = 8;

  /// From so many names on, an object is always a map.
  static final int NAMES_MAX = 4096;

  /// How often an object with few members must have brought a new name.
  private static final int STRAYS_MIN = 8;

  /// Minimum number of names of a map in a schema that is three quarters full.
  private static final int NAMES_MIN_WHEN_FULL = 16;

  private MapRule() {}

  /// @param ordinal number of earlier members of the object that brings a new name
  /// @param nodes number of nodes of the whole schema
  static boolean isMap(SchemaNode node, int ordinal, int nodes, int nodesMax) {
    int names = node.fieldCount();
    if (names >= NAMES_MIN_WHEN_FULL && nodes >= nodesMax / 4 * 3) {
      return true;
    }
    if (names < NAMES_MIN) {
      return false;
    }
    if (names >= NAMES_MAX || nodes >= nodesMax / 2 || isOftenAStranger(node, ordinal)) {
      return true;
    }
    // The rest looks at all names: at powers of two only.
    return Integer.bitCount(names) == 1 && (isRarelyUsed(node) || isOfOneShape(node));
  }

  /// Objects with few members bring ever new names.
  private static boolean isOftenAStranger(SchemaNode node, int ordinal) {
    return ordinal < node.fieldCount() / RARITY && node.stray() >= STRAYS_MIN;
  }

  private static boolean isRarelyUsed(SchemaNode node) {
    long uses = 0;
    for (SchemaNode field : node.fields()) {
      uses += field.count();
    }
    long objects = node.count(ValueType.OBJECT);
    return objects > RARITY && uses * RARITY < objects * node.fieldCount();
  }

  /// The members are objects that have the same names in them.
  private static boolean isOfOneShape(SchemaNode node) {
    long all = 0;
    Set<String> distinct = new HashSet<>();
    for (SchemaNode field : node.fields()) {
      for (SchemaNode below : field.fields()) {
        all++;
        distinct.add(below.name());
      }
    }
    return all >= node.fieldCount() && all > (long) RARITY * distinct.size();
  }
}
