package dev.pinfold.pins;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Priority;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A filter on an owner's requests. A request must match all conditions.
///
/// @param owner the owner's number
/// @param statuses the accepted statuses; empty accepts all
/// @param name a condition on the name; null accepts all
/// @param cids the accepted CIDs; empty accepts all
/// @param after an exclusive lower limit on the timestamp in the id, or null
/// @param before an exclusive upper limit on the timestamp in the id, or null
/// @param metadata entries that must all be present
/// @param tags tags that must all be present
/// @param priorities the accepted priorities; empty accepts all
public record RequestQuery(
    int owner,
    Set<PinStatus> statuses,
    @Nullable NameMatch name,
    List<Cid> cids,
    @Nullable Instant after,
    @Nullable Instant before,
    Map<String, String> metadata,
    Set<String> tags,
    Set<Priority> priorities) {

  /// A condition on a name.
  ///
  /// @param ignoreCase whether each character counts as its lower case
  public record NameMatch(String text, Kind kind, boolean ignoreCase) {

    /// Stands between several parts in `text`. No name has half of a surrogate pair.
    private static final String AND = " " + Character.MIN_LOW_SURROGATE;

    /// Each word of a text is a part of the name, in any case.
    public static NameMatch words(String text) {
      return new NameMatch(text.replace(" ", AND), Kind.PART, true);
    }

    /// Position of `text` in the name.
    public enum Kind {
      WHOLE,
      PREFIX,
      PART
    }

    /// True if a name matches.
    public boolean matches(String name) {
      return matcher().test(name);
    }

    /// The same for many names.
    public Predicate<String> matcher() {
      String wanted = ignoreCase ? lowerCase(text) : text;
      Predicate<String> test =
          switch (kind) {
            case WHOLE -> wanted::equals;
            case PREFIX -> name -> name.startsWith(wanted);
            case PART ->
                split(wanted).stream()
                    .<Predicate<String>>map(part -> name -> name.contains(part))
                    .reduce(Predicate::and)
                    .orElse(_ -> true);
          };
      return ignoreCase ? name -> test.test(lowerCase(name)) : test;
    }

    /// Texts that a matching name has when it is in lower case; none is empty.
    public List<String> parts() {
      return split(lowerCase(text));
    }

    private static List<String> split(String text) {
      List<String> parts = text.contains(AND) ? List.of(text.split(AND, -1)) : List.of(text);
      return parts.stream().filter(part -> !part.isEmpty()).toList();
    }

    /// Converts a name to lower case for searching. Characters are converted independently, so the
    /// result for a substring is a substring of the result.
    public static String lowerCase(String name) {
      // The only two characters that Java converts otherwise within a text.
      if (name.indexOf('İ') < 0 && name.indexOf('Σ') < 0) {
        return name.toLowerCase(Locale.ROOT);
      }
      int[] lower = name.codePoints().map(Character::toLowerCase).toArray();
      return new String(lower, 0, lower.length);
    }
  }

  public RequestQuery {
    statuses = Set.copyOf(statuses);
    cids = List.copyOf(cids);
    metadata = Map.copyOf(metadata);
    tags = Set.copyOf(tags);
    priorities = Set.copyOf(priorities);
  }

  /// All requests of an owner.
  public static RequestQuery of(int owner) {
    return new RequestQuery(
        owner, Set.of(), null, List.of(), null, null, Map.of(), Set.of(), Set.of());
  }

  public RequestQuery withOwner(int number) {
    return new RequestQuery(
        number, statuses, name, cids, after, before, metadata, tags, priorities);
  }

  public RequestQuery withStatuses(Set<PinStatus> wanted) {
    return new RequestQuery(owner, wanted, name, cids, after, before, metadata, tags, priorities);
  }

  public RequestQuery withName(@Nullable NameMatch wanted) {
    return new RequestQuery(
        owner, statuses, wanted, cids, after, before, metadata, tags, priorities);
  }

  public RequestQuery withCids(List<Cid> wanted) {
    return new RequestQuery(
        owner, statuses, name, wanted, after, before, metadata, tags, priorities);
  }

  public RequestQuery withTimes(@Nullable Instant later, @Nullable Instant earlier) {
    return new RequestQuery(
        owner, statuses, name, cids, later, earlier, metadata, tags, priorities);
  }

  public RequestQuery withMetadata(Map<String, String> wanted) {
    return new RequestQuery(owner, statuses, name, cids, after, before, wanted, tags, priorities);
  }

  public RequestQuery withTags(Set<String> wanted) {
    return new RequestQuery(
        owner, statuses, name, cids, after, before, metadata, wanted, priorities);
  }

  public RequestQuery withPriorities(Set<Priority> wanted) {
    return new RequestQuery(owner, statuses, name, cids, after, before, metadata, tags, wanted);
  }

  /// Whether there are no conditions but the owner and perhaps the statuses, whose counts are kept.
  public boolean isByStatus() {
    return withStatuses(Set.of()).equals(of(owner));
  }

  /// Returns the name that a query can look up in an index of whole names, or null.
  public @Nullable String wholeName() {
    return name != null && name.kind() == NameMatch.Kind.WHOLE && !name.text().isEmpty()
        ? name.text()
        : null;
  }

  /// True if a request matches.
  public boolean matches(PinRequest request) {
    if (request.owner() != owner
        || !(statuses.isEmpty() || statuses.contains(request.status()))
        || !(cids.isEmpty() || cids.contains(request.cid()))) {
      return false;
    }
    Instant created = Instant.ofEpochMilli(request.id().millis());
    if ((after != null && !created.isAfter(after))
        || (before != null && !created.isBefore(before))) {
      return false;
    }
    Map<String, String> found = request.spec().metadata();
    for (Map.Entry<String, String> condition : metadata.entrySet()) {
      if (!condition.getValue().equals(found.get(condition.getKey()))) {
        return false;
      }
    }
    if (!request.spec().tags().containsAll(tags)
        || !(priorities.isEmpty() || priorities.contains(request.spec().priority()))) {
      return false;
    }
    return name == null || name.matches(request.spec().name());
  }
}
