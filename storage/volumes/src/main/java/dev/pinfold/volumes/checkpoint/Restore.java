package dev.pinfold.volumes.checkpoint;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.tool.Dataset;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.FailureType;
import dev.pinfold.volumes.tool.Tool;
import dev.pinfold.volumes.tool.Transfer;
import dev.pinfold.volumes.tool.Zfs;
import dev.pinfold.volumes.tool.ZfsCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Restores a checkpoint to a new dataset and verifies it against the catalogue. Existing data is
/// not modified.
///
/// The restore is a full copy by send and receive. A clone would be faster and smaller, but would
/// prevent its checkpoint from ever being destroyed. Promoting the clone would move the shard's
/// checkpoints to it and make the shard depend on it. A copy is independent, and the checksum of
/// every block is verified during the transfer.
///
/// Used by one thread.
public final class Restore {

  private final Zfs zfs;
  private final ShardVolume volume;

  public Restore(Zfs zfs, ShardVolume volume) {
    this.zfs = zfs;
    this.volume = volume;
  }

  /// What was restored.
  ///
  /// @param mountpoint where it is mounted; null if it is encrypted: its key is loaded first
  /// @param verification what was found in it; null if it is not mounted
  public record Restored(
      DatasetName dataset, @Nullable Path mountpoint, @Nullable Verification verification) {}

  /// Restores.
  ///
  /// @param target a dataset below the root that is not there
  /// @param mountpoint of it; null for that which it inherits
  /// @param bytes gets how many have been copied
  /// @throws ProblemException `outside_root`, `zfs_exists`, `mountpoint_needed`,
  ///     `checkpoint_unfinished`, or of a [FailureType]: what had arrived is gone then
  public Restored run(
      Checkpoint checkpoint, DatasetName target, @Nullable Path mountpoint, LongConsumer bytes) {
    if (checkpoint.state() == Checkpoint.State.UNFINISHED) {
      throw Clones.unusable(checkpoint);
    }
    verifyTarget(target);
    verifyMountpoint(target, mountpoint);
    boolean encrypted = isEncrypted();
    Tool tool = zfs.tool();
    new Transfer(tool, send(checkpoint, encrypted), tool, receive(target, mountpoint), 0)
        .run(bytes);
    if (encrypted) {
      return new Restored(target, null, null);
    }
    zfs.tool().run(ZfsCommand.zfs(target, "mount", target));
    Path mounted = Rollback.mountpoint(zfs, target);
    return new Restored(
        target, mounted, Clones.verify(checkpoint, volume.database(mounted), true, _ -> {}));
  }

  private void verifyTarget(DatasetName target) {
    if (!target.isWithin(volume.root()) || target.equals(volume.root())) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.OUTSIDE_ROOT,
                  "the restore target must be a dataset below the root dataset")
              .with("dataset", target.text())
              .with("root", volume.root().text()));
    }
    if (zfs.dataset(target, List.of("type")) != null) {
      throw FailureType.EXISTS.failure(
          "restore", target.text(), "a restore never overwrites an existing dataset");
    }
  }

  private void verifyMountpoint(DatasetName target, @Nullable Path mountpoint) {
    String text = target.text();
    DatasetName parent = new DatasetName(text.substring(0, text.lastIndexOf('/')));
    Dataset above = zfs.dataset(parent, List.of("mountpoint"));
    if (above == null) {
      throw FailureType.NOT_FOUND.failure("restore", parent.text(), "");
    }
    if (mountpoint == null && !above.property("mountpoint").value().startsWith("/")) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.MOUNTPOINT_NEEDED,
                  "the dataset would not inherit a mountpoint: specify one")
              .with("dataset", target.text()));
    }
  }

  private boolean isEncrypted() {
    Dataset dataset = zfs.dataset(volume.dataset(), List.of("encryption"));
    String encryption = dataset == null ? "-" : dataset.property("encryption").value();
    return !encryption.equals("off") && !encryption.equals("-");
  }

  /// With properties, and blocks as they are on disk. Raw if they are encrypted: they stay so.
  private static ZfsCommand send(Checkpoint checkpoint, boolean encrypted) {
    return ZfsCommand.zfs(
        checkpoint.snapshot(), "send", "-p", encrypted ? "-w" : "-Lec", checkpoint.snapshot());
  }

  private static ZfsCommand receive(DatasetName target, @Nullable Path mountpoint) {
    List<Object> arguments = new ArrayList<>(List.of("-u"));
    if (mountpoint == null) {
      arguments.addAll(List.of("-x", "mountpoint"));
    } else {
      arguments.addAll(List.of("-o", "mountpoint=" + mountpoint));
    }
    arguments.addAll(List.of("-o", "canmount=on", "-o", "readonly=off"));
    // What is reserved for the one is not there for the other.
    arguments.addAll(List.of("-x", "reservation", "-x", "refreservation"));
    arguments.add(target);
    return ZfsCommand.zfs(target, "receive", arguments);
  }
}
