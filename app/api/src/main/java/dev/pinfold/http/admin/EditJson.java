package dev.pinfold.http.admin;

import dev.pinfold.http.json.JsonValue;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.service.SpecEdit;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;

/// A change of some parts of a spec as JSON. An owner may ask for no more copies and no higher
/// priority than through the Pinning Service API.
///
/// @param highest the priority above which owners may not ask for any
record EditJson(Clock clock, Priority highest) {

  /// Reads the member `change` of a body, which may be left out.
  SpecEdit within(Members body, Scope scope) {
    JsonValue change = body.object().optional("change");
    return change == null ? SpecEdit.NONE : read(Members.of(change.asObject()), scope);
  }

  SpecEdit read(Members edit, Scope scope) {
    edit.only(
        "name",
        "expire_at",
        "expire_in",
        "never_expire",
        "replication_min",
        "replication_max",
        "priority",
        "origins",
        "add_tags",
        "remove_tags",
        "metadata",
        "remove_metadata");
    boolean replicates = edit.has("replication_min") || edit.has("replication_max");
    if (replicates) {
      scope.requireOperator("replication");
    }
    Priority priority = edit.has("priority") ? WishJson.priority(edit) : null;
    if (priority != null && priority.compareTo(highest) < 0) {
      scope.requireOperator("a priority above " + highest.word());
    }
    Instant end = edit.end("expire_at", "expire_in", clock);
    boolean keep = edit.bool("never_expire", false);
    if (keep && end != null) {
      throw Members.invalid(edit.object().place(), "an expiry and never_expire", "one of them");
    }
    return new SpecEdit(
        edit.has("name") ? edit.required("name", WishJson.NAME_CHARS_MAX) : null,
        end,
        keep,
        replicates ? WishJson.replication(edit) : null,
        priority,
        edit.has("origins")
            ? WishJson.texts(edit, "origins").stream().map(WishJson::origin).toList()
            : null,
        WishJson.texts(edit, "add_tags"),
        WishJson.texts(edit, "remove_tags"),
        edit.has("metadata") ? edit.object().required("metadata").asTextMap() : Map.of(),
        WishJson.texts(edit, "remove_metadata"));
  }
}
