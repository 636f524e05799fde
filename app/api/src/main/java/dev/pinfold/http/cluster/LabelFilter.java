package dev.pinfold.http.cluster;

import dev.pinfold.http.Failure;
import dev.pinfold.http.Query;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.RequestQuery;
import java.util.EnumSet;
import java.util.Set;

/// Filters pins by the tags and priority of their leading request.
/// @param tags the tags that must all be present
/// @param priorities the accepted priorities; empty for all
record LabelFilter(Set<String> tags, Set<Priority> priorities) {

  private static final int TAGS_MAX = 16;

  /// @throws dev.pinfold.http.FailureException 400, naming the invalid parameter
  static LabelFilter read(Query query) {
    Set<String> tags = Set.copyOf(query.all("tag"));
    if (tags.size() > TAGS_MAX) {
      throw Failure.of(400, "invalid_parameter", "too many tag parameters").raise();
    }
    Set<Priority> priorities = EnumSet.noneOf(Priority.class);
    for (String words : query.all("priority")) {
      for (String word : words.split(",", -1)) {
        priorities.add(
            Priority.of(word)
                .orElseThrow(
                    () ->
                        Failure.of(400, "invalid_parameter", "parameter priority invalid")
                            .raise()));
      }
    }
    return new LabelFilter(tags, priorities);
  }

  boolean matches(PinSpec spec) {
    return spec.tags().containsAll(tags)
        && (priorities.isEmpty() || priorities.contains(spec.priority()));
  }

  /// Returns whether the filter is selective enough for request lists to beat a full scan.
  boolean isNarrow() {
    return !tags.isEmpty() || !(priorities.isEmpty() || priorities.contains(Priority.NORMAL));
  }

  /// Returns the query for an owner's matching requests.
  RequestQuery of(int owner) {
    return RequestQuery.of(owner).withTags(tags).withPriorities(priorities);
  }
}
