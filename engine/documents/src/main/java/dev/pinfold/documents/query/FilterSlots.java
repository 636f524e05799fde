package dev.pinfold.documents.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.storage.SlotHash;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the slots that can contain a filter's matches from its conditions on the id.
public final class FilterSlots {
  private FilterSlots() {}

  /// Returns the slots, or null if matches may be in any slot.
  public static @Nullable Set<Integer> of(Filter filter, SlotHash hash) {
    List<String> ids = Planner.ids(filter);
    if (ids != null) {
      return ids.stream().map(id -> hash.slot(id.getBytes(UTF_8))).collect(Collectors.toSet());
    }
    return switch (filter) {
      case Filter.And and ->
          and.parts().stream()
              .flatMap(part -> Stream.ofNullable(of(part, hash)))
              .min(Comparator.comparingInt(Set::size))
              .orElse(null);
      case Filter.Or or -> union(or.parts(), hash);
      case Filter.Prefix prefix when prefix.path().equals(Matcher.ID) ->
          ofPrefix(prefix.prefix(), hash);
      case Filter.Regex regex when regex.path().equals(Matcher.ID) ->
          ofPrefix(regex.pattern().prefix(), hash);
      default -> null;
    };
  }

  private static @Nullable Set<Integer> union(List<Filter> parts, SlotHash hash) {
    Set<Integer> all = new HashSet<>();
    for (Filter part : parts) {
      Set<Integer> slots = of(part, hash);
      if (slots == null) {
        return null;
      }
      all.addAll(slots);
    }
    return all;
  }

  private static @Nullable Set<Integer> ofPrefix(String prefix, SlotHash hash) {
    byte[] start = prefix.getBytes(UTF_8);
    return hash.fixesSlot(start) ? Set.of(hash.slot(start)) : null;
  }
}
