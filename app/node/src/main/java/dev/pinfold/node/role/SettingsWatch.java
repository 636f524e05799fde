package dev.pinfold.node.role;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.AuditLog;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Detects at startup which settings changed since the previous run.
public final class SettingsWatch {

  private static final String ID = "settings";
  private static final String CALLER = "configuration";
  private static final String REQUEST = "start";
  private static final String DEFAULT = "default";

  private record Stored(@JsonValue Map<String, String> settings) {}

  private static final RecordTable<Stored> TABLE = RecordTable.of(RecordKind.SERVER, Stored.class);

  private SettingsWatch() {}

  /// Stores the settings and records an audit event if any changed.
  /// @param settings the non-default values by key, without secrets
  /// @param member this member's name; null on a standalone server
  static void look(
      Map<String, String> settings, @Nullable String member, Registry registry, AuditLog audit) {
    String id = member == null ? ID : ID + "-" + member;
    Stored last = TABLE.get(registry, id);
    TABLE.put(registry, id, new Stored(new TreeMap<>(settings)));
    List<String> changes = last == null ? List.of() : changes(last.settings(), settings);
    if (!changes.isEmpty()) {
      audit.add(
          AuditEvent.Kind.SETTINGS_CHANGED, CALLER, REQUEST, null, String.join(", ", changes));
    }
  }

  /// Describes each change, such as `replication.min default to 2`.
  private static List<String> changes(Map<String, String> last, Map<String, String> now) {
    return differing(last, now).stream()
        .map(
            path ->
                path
                    + " "
                    + last.getOrDefault(path, DEFAULT)
                    + " to "
                    + now.getOrDefault(path, DEFAULT))
        .toList();
  }

  /// Returns the sorted keys whose values differ.
  public static List<String> differing(Map<String, String> last, Map<String, String> now) {
    TreeSet<String> paths = new TreeSet<>(last.keySet());
    paths.addAll(now.keySet());
    paths.removeIf(path -> Objects.equals(last.get(path), now.get(path)));
    return List.copyOf(paths);
  }
}
