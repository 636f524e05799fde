package dev.pinfold.cli.servicejson;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A setting of IPFS Cluster that was not carried over. It never contains a secret.
///
/// @param setting the path of the setting, a section such as `datastore.*`, or a variable
public record Omission(String setting, String reason) {
  private static final int WIDTH = 110;

  /// Formats a report, with the settings grouped by reason.
  public static List<String> report(List<Omission> omissions) {
    Map<String, List<String>> byReason = new LinkedHashMap<>();
    omissions.forEach(
        one -> byReason.computeIfAbsent(one.reason(), _ -> new ArrayList<>()).add(one.setting()));
    List<String> lines = new ArrayList<>(List.of("Not carried over from IPFS Cluster:"));
    byReason.forEach(
        (reason, settings) -> {
          lines.add("  " + reason + ":");
          StringBuilder line = new StringBuilder("   ");
          for (String setting : settings) {
            if (line.length() + setting.length() > WIDTH) {
              lines.add(line.toString());
              line.setLength(3);
            }
            line.append(' ').append(setting);
          }
          lines.add(line.toString());
        });
    return lines;
  }
}
