package dev.pinfold.http.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A firing alert, as `GET /v1/alerts` lists it.
/// @param source the component that raised it
/// @param name its stable name
/// @param subject the affected feed, peer or dataset; may be empty
/// @param message a description for operators; may be empty
public record Alert(String source, String name, String subject, String message) {

  /// Returns the alert about the failing background tasks of one server, if it has any.
  /// @param member the name of a follower, or empty for this server
  /// @param warning the result of [dev.pinfold.base.TaskBoard#warning]
  public static List<Alert> ofTasks(String member, @Nullable String warning) {
    return warning == null
        ? List.of()
        : List.of(new Alert("server", "task_failing", member, warning));
  }

  /// Converts a map from names to messages.
  public static List<Alert> all(String source, String subject, Map<String, String> messages) {
    return messages.entrySet().stream()
        .map(each -> new Alert(source, each.getKey(), subject, each.getValue()))
        .toList();
  }
}
