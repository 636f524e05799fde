package dev.pinfold.pinbackup;

import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs each backup alert when it fires and when it resolves. Not thread-safe.
public final class AlertLog {

  private static final Logger LOG = LoggerFactory.getLogger(AlertLog.class);

  private final String location;
  private Set<String> told = Set.of();

  /// @param location the archive that the alerts are about
  public AlertLog(String location) {
    this.location = location;
  }

  /// Logs the changes since the last call.
  ///
  /// @param alerts the messages of all firing alerts, by name
  public void update(Map<String, String> alerts) {
    alerts.forEach(
        (name, text) -> {
          if (!told.contains(name)) {
            LOG.atWarn()
                .addKeyValue("alert", name)
                .addKeyValue("to", location)
                .log("backup: {}", text);
          }
        });
    told.stream()
        .filter(name -> !alerts.containsKey(name))
        .forEach(
            name ->
                LOG.atInfo()
                    .addKeyValue("alert", name)
                    .addKeyValue("to", location)
                    .log("backup: alert resolved"));
    told = alerts.keySet();
  }
}
