package dev.pinfold.http.exchange;

import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonArray;
import dev.pinfold.http.json.JsonValue.JsonNull;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.http.json.JsonValue.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Collects the fields, columns and lines of an input that have no effect. Thread-safe.
public final class IgnoredInput {

  private static final int NAMES_MAX = 50;

  private final Set<String> names = new TreeSet<>();
  private boolean hasMore;

  /// Adds a description, such as `column size`.
  synchronized void add(String name) {
    String shown = TextLines.shortened(name);
    if (names.size() < NAMES_MAX) {
      names.add(shown);
    } else {
      hasMore |= !names.contains(shown);
    }
  }

  /// Adds the non-empty fields of an object that are not in use.
  ///
  /// @param used the dotted paths of the fields in use
  public void addFields(JsonObject object, Set<String> used) {
    addFields(object, "", used);
  }

  private void addFields(JsonObject object, String prefix, Set<String> used) {
    object
        .members()
        .forEach(
            (name, value) -> {
              String path = prefix.isEmpty() ? name : prefix + name;
              if (isEmpty(value) || (used.contains(path) && name.indexOf('.') < 0)) {
                return;
              }
              if (value instanceof JsonObject inner
                  && used.stream().anyMatch(known -> known.startsWith(path + "."))) {
                addFields(inner, path + ".", used);
              } else {
                add("field " + path);
              }
            });
  }

  private static boolean isEmpty(JsonValue value) {
    return switch (value) {
      case JsonNull _ -> true;
      case JsonText text -> text.text().isEmpty();
      case JsonArray array -> array.elements().isEmpty();
      case JsonObject object -> object.members().isEmpty();
      default -> false;
    };
  }

  /// Returns the descriptions in alphabetical order, followed by `and others` above the limit.
  public synchronized List<String> list() {
    List<String> all = new ArrayList<>(names);
    if (hasMore) {
      all.add("and others");
    }
    return all;
  }
}
