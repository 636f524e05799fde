package dev.pinfold.backup;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The members of the cluster that writes an archive, as one of them has last seen them.
///
/// @param configured the member list in that member's configuration
/// @param members the cluster's membership, in the same notation
public record MemberRecord(String name, Instant written, String configured, String members) {

  private static final String FOLDER = "members";

  /// Replaces the member's record.
  public void write(Archive archive) {
    archive.put(
        FOLDER + "/" + name,
        String.join("\n", written.toString(), configured, members)
            .getBytes(StandardCharsets.UTF_8));
  }

  /// Returns the records of all present and former members, oldest first.
  public static List<MemberRecord> list(Archive archive) {
    List<MemberRecord> records = new ArrayList<>();
    for (String object : archive.list(FOLDER).keySet()) {
      String[] lines = new String(archive.require(object), StandardCharsets.UTF_8).split("\n", -1);
      records.add(
          new MemberRecord(
              object.substring(FOLDER.length() + 1), Instant.parse(lines[0]), lines[1], lines[2]));
    }
    records.sort(Comparator.comparing(MemberRecord::written));
    return records;
  }
}
