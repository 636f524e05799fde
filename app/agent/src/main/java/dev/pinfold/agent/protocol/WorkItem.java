package dev.pinfold.agent.protocol;

import dev.pinfold.model.Priority;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A pin or unpin that the server has assigned to the peer.
///
/// @param cid the CID in canonical form
/// @param recursive whether to pin linked blocks too; ignored for an unpin
/// @param epoch increases each time the CID is assigned to the peer
/// @param attempts the number of earlier attempts
/// @param origins addresses of IPFS peers that have the content
/// @param updateFrom a CID that the peer has pinned and that shares content with this one
/// @param owner identifies the owner, for fair scheduling
/// @param bytesMax the size above which the fetch must stop, or [#UNLIMITED]
/// @param check whether to hash all blocks before the pin is acknowledged
/// @param narrow whether to convert a recursive pin of the CID into a direct one
/// @param fresh whether the server knows of no upload or earlier attempt that may have left a pin
/// @param offline whether the peer must not fetch any block
/// @param rootFirst whether to pin and report the root block before a recursive fetch
/// @param named further origins, which need a check before they are dialled
public record WorkItem(
    String cid,
    Action action,
    boolean recursive,
    long epoch,
    int attempts,
    List<String> origins,
    @Nullable String updateFrom,
    int owner,
    Priority priority,
    long bytesMax,
    boolean check,
    boolean narrow,
    Backup backup,
    boolean fresh,
    boolean offline,
    boolean rootFirst,
    NamedOrigins named) {

  public static final long UNLIMITED = Long.MAX_VALUE;

  /// An item without a size limit.
  public WorkItem(
      String cid,
      Action action,
      boolean recursive,
      long epoch,
      int attempts,
      List<String> origins,
      @Nullable String updateFrom,
      int owner,
      Priority priority) {
    this(
        cid,
        action,
        recursive,
        epoch,
        attempts,
        origins,
        updateFrom,
        owner,
        priority,
        UNLIMITED,
        false,
        false,
        Backup.NONE,
        false,
        false,
        false,
        NamedOrigins.NONE);
  }

  /// An item of normal priority whose owner is unknown.
  public WorkItem(
      String cid,
      Action action,
      boolean recursive,
      long epoch,
      int attempts,
      List<String> origins,
      @Nullable String updateFrom) {
    this(cid, action, recursive, epoch, attempts, origins, updateFrom, 0, Priority.NORMAL);
  }

  /// The role of the content backup in a fetch.
  public enum Backup {
    NONE,
    /// The backup is used if the fetch stalls.
    FALLBACK,
    FIRST
  }

  /// The operation to perform.
  public enum Action {
    PIN,
    UNPIN
  }

  public WorkItem {
    origins = List.copyOf(origins);
  }

  /// A first attempt at a recursive pin.
  public static WorkItem pin(String cid, long epoch) {
    return new WorkItem(cid, Action.PIN, true, epoch, 0, List.of(), null);
  }

  /// A first attempt at an unpin.
  public static WorkItem unpin(String cid, long epoch) {
    return new WorkItem(cid, Action.UNPIN, true, epoch, 0, List.of(), null);
  }
}
