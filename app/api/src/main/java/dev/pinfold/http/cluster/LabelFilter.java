package dev.pinfold.http.cluster;

import dev.pinfold.http.Failure;
import dev.pinfold.http.Query;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.RequestQuery;
import java.util.EnumSet;
import java.util.Set;

/// Chooses pins by their tags and priority, which are those of the leading request.
///
/// @param tags each of these
/// @param priorities any of these; empty for all
record LabelFilter(Set<String> tags, Set<Priority> priorities) {

  private static final int TAGS_MAX = 16;

  /// @throws dev.pinfold.http.FailureException 400 that names the parameter
  static LabelFilter read(Query query) {
    Set<String> tags = Set.copyOf(query.all("tag"));
    if (tags.size() > TAGS_MAX) {
      throw Failure.of(400, "invalid_parameter", "parameter tag is there too often").raise();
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

  /// Whether few pins match, so that lists of requests find them sooner than a walk over all pins.
  boolean isNarrow() {
    return !tags.isEmpty() || !(priorities.isEmpty() || priorities.contains(Priority.NORMAL));
  }

  /// The requests of an owner that match.
  RequestQuery of(int owner) {
    return RequestQuery.of(owner).withTags(tags).withPriorities(priorities);
  }
}
