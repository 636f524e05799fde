package dev.pinfold.http.admin.pins;

import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.PinSpecJson;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.service.SpecEdit;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;

/// Parses a partial update of a pin spec. As in the Pinning Service API, an owner may not set
/// replication factors or exceed the highest allowed priority.
/// @param highest the highest priority that owners may request
public record EditJson(Clock clock, Priority highest) {

  /// Reads the optional `change` field of a body.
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
    JsonValue wanted = edit.object().optional("priority");
    Priority priority =
        wanted == null
            ? null
            : ExtensionFields.priority(wanted, Priority.CRITICAL, PinSpecJson::invalid);
    if (priority != null && priority.compareTo(highest) < 0) {
      scope.requireOperator("a priority above " + highest.word());
    }
    Instant end = edit.end("expire_at", "expire_in", clock);
    boolean keep = edit.bool("never_expire", false);
    if (keep && end != null) {
      throw Members.invalid(
          edit.object().place(), "an expiry and never_expire", "only one of them");
    }
    return new SpecEdit(
        edit.has("name") ? edit.required("name", PinSpecJson.NAME_CHARS_MAX) : null,
        end,
        keep,
        replicates ? PinSpecJson.replication(edit) : null,
        priority,
        edit.has("origins")
            ? PinSpecJson.texts(edit, "origins").stream().map(PinSpecJson::origin).toList()
            : null,
        PinSpecJson.texts(edit, "add_tags"),
        PinSpecJson.texts(edit, "remove_tags"),
        edit.has("metadata") ? edit.object().required("metadata").asTextMap() : Map.of(),
        PinSpecJson.texts(edit, "remove_metadata"));
  }
}
