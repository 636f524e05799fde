package dev.pinfold.documents.query;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Extracts hash tags, including their braces, from ids and filters.
public final class HashTags {
  private HashTags() {}

  /// Returns the hash tag of an id or of an id prefix, or null if it has none.
  public static @Nullable String of(String id) {
    int end = id.startsWith("{") ? id.indexOf('}') : -1;
    return end > 1 ? id.substring(0, end + 1) : null;
  }

  /// Returns the hash tag that all ids share, or null if they share none.
  public static @Nullable String of(List<String> ids) {
    String tag = ids.isEmpty() ? null : of(ids.getFirst());
    return tag != null && ids.stream().allMatch(id -> id.startsWith(tag)) ? tag : null;
  }

  /// Returns the hash tag that all matches of a filter share, or null if none is evident.
  public static @Nullable String of(Filter filter) {
    List<String> ids = Planner.ids(filter);
    if (ids != null) {
      return of(ids);
    }
    return switch (filter) {
      case Filter.And and ->
          and.parts().stream().map(HashTags::of).filter(Objects::nonNull).findFirst().orElse(null);
      case Filter.Prefix prefix when prefix.path().equals(Matcher.ID) -> of(prefix.prefix());
      case Filter.Regex regex when regex.path().equals(Matcher.ID) -> of(regex.pattern().prefix());
      default -> null;
    };
  }
}
