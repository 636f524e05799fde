package dev.pinfold.volumes.replica;

import dev.pinfold.volumes.tool.Snapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides what to send next from the state of both sides. It has no side effects.
///
/// Snapshots are identified by GUID, which is the same on all replicas, rather than by name. Data
/// that exists only on the target is never overwritten: `zfs receive -F` is not used.
///
/// Intermediate snapshots are skipped. A target that was unavailable for a day receives one stream
/// with the net difference, and its history follows its own replication schedule.
public final class ReplicaPlanner {

  private static final int SHOWN_MAX = 5;

  private ReplicaPlanner() {}

  /// What to do next.
  public static NextAction next(SourceFacts source, TargetFacts target) {
    if (target.generation() > source.generation()) {
      return new NextAction.Refuse(
          NextAction.Reason.FENCED,
          "the target was promoted: its generation is "
              + target.generation()
              + ", the source's is "
              + source.generation()
              + "; this source is no longer the primary");
    }
    if (target.token() != null) {
      return continued(source, target.token());
    }
    Snapshot newest = source.newest();
    if (!target.exists()) {
      return newest == null ? new NextAction.NothingToSend() : new NextAction.Full(newest);
    }
    Snapshot last = target.last();
    if (last == null) {
      return new NextAction.Refuse(
          NextAction.Reason.NO_COMMON_BASE,
          "the target dataset exists but has no snapshot, so replication did not create it; give the"
              + " replica another root, or destroy or rename that dataset");
    }
    Snapshot base = source.base(last.guid());
    if (base == null) {
      return unknown(source, target);
    }
    if (target.written() > 0) {
      return new NextAction.Refuse(
          NextAction.Reason.DIVERGED,
          target.written()
              + " bytes were written on the target since "
              + last.name().name()
              + " was received; to discard them, manually roll the target back to that snapshot");
    }
    return newest == null || newest.createTxg() <= base.createTxg()
        ? new NextAction.UpToDate(last)
        : new NextAction.Incremental(base, newest);
  }

  private static NextAction continued(SourceFacts source, String text) {
    ResumeToken token = ResumeToken.parse(text);
    if (token == null) {
      return new NextAction.Abort("the resume token has an unsupported format");
    }
    Snapshot to = source.snapshot(token.toGuid());
    if (to == null || !to.name().toString().equals(token.toName())) {
      return new NextAction.Abort("the source no longer has " + token.toName());
    }
    if (token.fromGuid() != null && source.base(token.fromGuid()) == null) {
      return new NextAction.Abort("the source no longer has the stream's incremental base");
    }
    return new NextAction.Resume(text, to);
  }

  /// The source does not know the target's last snapshot.
  private static NextAction unknown(SourceFacts source, TargetFacts target) {
    Snapshot common = null;
    for (Snapshot snapshot : target.snapshots()) {
      common = source.base(snapshot.guid()) == null ? common : snapshot;
    }
    if (common == null) {
      return new NextAction.Refuse(
          NextAction.Reason.NO_COMMON_BASE,
          "none of the target's snapshots exists on the source, either as a snapshot or as a"
              + " bookmark; give the replica another root for a full copy, or rename the dataset"
              + " on the target and keep it until the new copy is complete");
    }
    Snapshot last = common;
    List<Snapshot> after =
        target.snapshots().subList(target.snapshots().indexOf(last) + 1, target.snapshots().size());
    String names =
        after.stream()
            .limit(SHOWN_MAX)
            .map(snapshot -> snapshot.name().name())
            .collect(Collectors.joining(", "));
    return new NextAction.Refuse(
        NextAction.Reason.DIVERGED,
        "the target has "
            + after.size()
            + " snapshots that the source does not have, after the common snapshot "
            + last.name().name()
            + ": "
            + names
            + "; to discard them, manually roll the target back to the common snapshot");
  }

  /// Returns the GUIDs of the source snapshots that replication still needs.
  ///
  /// These are snapshots held for a running send, the newest sendable one, and any that a replica
  /// has received but no cursor bookmark records yet. A cursor is a sufficient incremental base.
  /// Holds and cursors are on the source, so this works while the targets are unreachable.
  public static Set<String> neededBases(SourceFacts source) {
    Set<String> needed = new HashSet<>();
    source
        .holds()
        .forEach(
            (guid, tags) -> {
              if (tags.stream().anyMatch(ReplicaNames::isOurs)) {
                needed.add(guid);
              }
            });
    @Nullable Snapshot newest = source.newest();
    if (newest != null) {
      needed.add(newest.guid());
    }
    return needed;
  }
}
