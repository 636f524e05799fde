package dev.pinfold.http.fields;

import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.RequestQuery;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// A filter on the [ExtensionFields], which has the same query parameters in all APIs.
///
/// @param tags the tags that must all be present
/// @param priorities the accepted priorities; empty for all
public record ExtensionFilter(Set<String> tags, Set<Priority> priorities) {

  /// The names of the query parameters.
  public static final List<String> PARAMETERS = List.of("tag", "priority");

  /// The filter that every request matches.
  public static final ExtensionFilter ANY = new ExtensionFilter(Set.of(), Set.of());

  private static final int TAGS_MAX = 16;

  /// The query parameters of a request, with the syntax and error format of one API.
  public interface Source {
    /// Returns the values of a repeatable parameter, and rejects more than `max`.
    List<String> repeated(String name, int max);

    /// Returns the comma-separated values of a parameter that has this many possible values.
    List<String> choices(String name, int possible);

    /// Returns the error for an unknown choice.
    RuntimeException invalid(String name, String found, List<String> allowed);
  }

  /// Parses the filter, or throws the API's error.
  public static ExtensionFilter read(Source parameters) {
    Set<String> tags = Set.copyOf(parameters.repeated("tag", TAGS_MAX));
    Set<Priority> priorities = EnumSet.noneOf(Priority.class);
    for (String word : parameters.choices("priority", Priority.values().length)) {
      priorities.add(
          Priority.of(word)
              .orElseThrow(
                  () ->
                      parameters.invalid(
                          "priority", word, ExtensionFields.priorityWords(Priority.CRITICAL))));
    }
    return new ExtensionFilter(tags, priorities);
  }

  public boolean matches(PinSpec spec) {
    return spec.tags().containsAll(tags)
        && (priorities.isEmpty() || priorities.contains(spec.priority()));
  }

  /// Returns whether the filter is selective enough for request lists to beat a full scan.
  public boolean isNarrow() {
    return !tags.isEmpty() || !(priorities.isEmpty() || priorities.contains(Priority.NORMAL));
  }

  /// Adds the filter's conditions to a query.
  public RequestQuery addTo(RequestQuery query) {
    return query.withTags(tags).withPriorities(priorities);
  }
}
