package dev.pinfold.volumes.replica;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of verifying a replica.
///
/// @param target the replica's location
/// @param snapshot its newest snapshot
/// @param guid the GUID of that snapshot
/// @param isOfSource whether the source has that GUID, or null if the source was not queried
/// @param isOpened whether the database was opened
/// @param sequence the database's last commit, or 0 if it was not opened
/// @param documents the number of documents
/// @param findings the problems found
/// @param notes the checks that were skipped, and how to run them
public record ReplicaReport(
    String target,
    String snapshot,
    String guid,
    @Nullable Boolean isOfSource,
    boolean isOpened,
    long sequence,
    long documents,
    List<String> findings,
    List<String> notes) {

  public ReplicaReport {
    findings = List.copyOf(findings);
    notes = List.copyOf(notes);
  }

  public boolean isClean() {
    return findings.isEmpty();
  }
}
