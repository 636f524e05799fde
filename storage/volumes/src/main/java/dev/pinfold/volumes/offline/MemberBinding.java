package dev.pinfold.volumes.offline;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Replica;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Zfs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// Binds a cluster member's data directory to its dataset, through a file with the dataset's GUID.
///
/// A restored checkpoint or a promoted ZFS replica has the member's voter id but lacks its later
/// votes and log entries. Such a copy has another GUID, which keeps it out of the Raft group.
public final class MemberBinding {

  private static final String FILE = "member.dataset";
  private static final String GUID = "guid";

  private MemberBinding() {}

  /// Rejects a copy of a member's dataset, and otherwise records the dataset.
  ///
  /// @param database the member's database, which is directly in its data directory
  /// @throws ProblemException `database_replicated`
  public static void claim(Zfs zfs, DatasetName dataset, Path database) {
    String guid = guid(zfs, dataset);
    Path file = database.resolveSibling(FILE);
    try {
      String recorded = Files.exists(file) ? Files.readString(file) : null;
      if (guid.equals(recorded)) {
        return;
      }
      if (recorded != null && Replica.isIn(database)) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.DATABASE_REPLICATED,
                    "cannot start a cluster member on a copy of its dataset: the copy may lack Raft"
                        + " votes and commits that the member acknowledged. Start the member on an empty"
                        + " dataset, or run `pinfold cluster recover` if the cluster is lost")
                .with("dataset", dataset.text()));
      }
      Disk.replace(file, guid.getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      throw Disk.failure(e, "update " + file);
    }
  }

  /// Transfers the binding in a complete copy that replaces its source, if the source had it.
  ///
  /// @param directory the mountpoint of `to`
  public static void transfer(Zfs zfs, DatasetName from, DatasetName to, Path directory) {
    Path file = directory.resolve(FILE);
    try {
      if (Files.exists(file) && Files.readString(file).equals(guid(zfs, from))) {
        Files.writeString(file, guid(zfs, to));
      }
    } catch (IOException e) {
      throw Disk.failure(e, "update " + file);
    }
  }

  private static String guid(Zfs zfs, DatasetName dataset) {
    return Objects.requireNonNull(zfs.dataset(dataset, List.of(GUID))).property(GUID).value();
  }
}
