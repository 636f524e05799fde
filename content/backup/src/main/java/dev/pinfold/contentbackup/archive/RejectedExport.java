package dev.pinfold.contentbackup.archive;

/// Ends the reading of an export that cannot be stored.
final class RejectedExport extends Exception {
  private static final long serialVersionUID = 1;

  private final PackWriter.Verdict verdict;
  private final String reason;

  private RejectedExport(PackWriter.Verdict verdict, String reason) {
    super(reason);
    this.verdict = verdict;
    this.reason = reason;
  }

  static RejectedExport invalid(String reason) {
    return new RejectedExport(PackWriter.Verdict.INVALID, reason);
  }

  /// The reason must follow from verified data, or a host could keep a pin out of the backup.
  static RejectedExport unverifiable(String reason) {
    return new RejectedExport(PackWriter.Verdict.UNVERIFIABLE, reason);
  }

  PackWriter.Result result() {
    return new PackWriter.Result(verdict, reason, 0);
  }
}
