package dev.pinfold.pins;

/// The statements about a replica's blocks that accompany a peer's report.
///
/// @param synced whether the agent synced the disk before it sent the report
/// @param damaged whether the agent knows of a damaged block
/// @param direct whether the agent has checked only a direct pin, and so no block below the root
/// @param rootBytes the size of the root block, if the agent has pinned and hashed it before a
///   recursive fetch; otherwise 0
public record Findings(
    Hashed hashed, boolean synced, boolean damaged, boolean direct, long rootBytes) {

  public static final Findings NONE = new Findings(Hashed.UNSTATED, false, false);

  public Findings(Hashed hashed, boolean synced, boolean damaged) {
    this(hashed, synced, damaged, false);
  }

  public Findings(Hashed hashed, boolean synced, boolean damaged, boolean direct) {
    this(hashed, synced, damaged, direct, 0);
  }

  /// Whether the agent hashed all blocks for the report.
  public enum Hashed {
    YES,
    NO,
    /// Agents of release 1.0.0 do not say. They verify a replica that is already pinned only by
    /// hashing it.
    UNSTATED
  }
}
