package dev.pinfold.node.backup;

import dev.pinfold.node.config.NodeConfig;
import java.util.LinkedHashMap;
import java.util.Map;

/// Determines which of a server's data its continuous backup does not contain.
final class BackupCoverage {

  private BackupCoverage() {}

  /// Returns the kinds of data that are not covered, each with the way to back it up.
  static Map<String, String> missing(NodeConfig config) {
    Map<String, String> missing = new LinkedHashMap<>();
    if (config.backup() == null) {
      missing.put("pins", "set backup.to");
      if (config.shards() != null || config.mongodb().enabled()) {
        missing.put("documents", "set backup.to");
      }
    }
    if (config.contentBackup() == null) {
      missing.put("content", "set backup.content.to");
    }
    return missing;
  }
}
