package dev.pinfold.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The difference in one request between two versions of its pin.
///
/// @param before null for a new request
/// @param had the previous status; null for a new request
/// @param after null for a removed request
/// @param has the new status; null for a removed request
public record RequestChange(
    RequestId id,
    @Nullable RequestRef before,
    @Nullable PinStatus had,
    @Nullable RequestRef after,
    @Nullable PinStatus has) {

  /// Returns the requests whose summaries or statuses differ, in the order of their ids. It skips
  /// the pages that both versions share, unless their requests follow a changed status of the pin.
  ///
  /// @param before null if the pin did not exist
  /// @param after null if the pin was removed
  public static List<RequestChange> between(@Nullable Pin before, @Nullable Pin after) {
    List<RequestRef> old = candidates(before, after);
    List<RequestRef> next = candidates(after, before);
    List<RequestChange> changes = new ArrayList<>(1);
    for (int i = 0, j = 0; i < old.size() || j < next.size(); ) {
      int order =
          i == old.size() ? 1 : j == next.size() ? -1 : old.get(i).id().compareTo(next.get(j).id());
      RequestRef from = order <= 0 ? old.get(i++) : null;
      RequestRef to = order >= 0 ? next.get(j++) : null;
      PinStatus had = before == null || from == null ? null : before.statusOf(from);
      PinStatus has = after == null || to == null ? null : after.statusOf(to);
      if (had != has || !Objects.equals(from, to)) {
        RequestId id = Objects.requireNonNullElse(from, to).id();
        changes.add(new RequestChange(id, from, had, to, has));
      }
    }
    return changes;
  }

  private static List<RequestRef> candidates(@Nullable Pin pin, @Nullable Pin other) {
    if (pin == null) {
      return List.of();
    }
    return other == null || pin.status() != other.status()
        ? pin.requests()
        : pin.requests().notSharedWith(other.requests());
  }
}
