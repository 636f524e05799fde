package dev.pinfold.volumes.checkpoint;

import dev.pinfold.documents.transaction.Check;
import java.util.ArrayList;
import java.util.List;

/// The result of verifying a checkpoint.
///
/// @param sequence the number of its last commit
/// @param documents the number of documents checked
/// @param findings the problems found; empty if the checkpoint matches the catalogue
public record Verification(
    Checkpoint checkpoint, long sequence, long documents, List<String> findings) {

  public Verification {
    findings = List.copyOf(findings);
  }

  static Verification of(
      Checkpoint checkpoint, long sequence, String database, Check.Report report) {
    List<String> findings = new ArrayList<>();
    if (sequence != checkpoint.sequence()) {
      findings.add(
          "the last commit is "
              + sequence
              + ", but the catalogue records "
              + checkpoint.sequence());
    }
    if (!checkpoint.database().isEmpty() && !checkpoint.database().equals(database)) {
      findings.add(
          "the checkpoint belongs to database " + database + ", not " + checkpoint.database());
    }
    if (checkpoint.state() == Checkpoint.State.UNFINISHED) {
      findings.add("the process that created the checkpoint was interrupted");
    }
    findings.addAll(report.findings());
    return new Verification(checkpoint, sequence, report.documents(), findings);
  }

  /// Whether it is what the catalogue says.
  public boolean isGood() {
    return findings.isEmpty();
  }
}
