package dev.pinfold.volumes.checkpoint;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.tool.DatasetName;
import java.nio.file.Path;

/// The dataset that stores a database.
///
/// @param root the root dataset; nothing outside it is modified
/// @param dataset the shard's dataset
/// @param within the database's path in the dataset, such as `pins`; empty for the top directory
public record ShardVolume(DatasetName root, DatasetName dataset, String within) {

  /// @throws ProblemException `outside_root`
  public ShardVolume {
    if (!dataset.isWithin(root) || dataset.equals(root)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.OUTSIDE_ROOT,
                  "a shard's dataset must be below the root dataset")
              .with("dataset", dataset.text())
              .with("root", root.text()));
    }
  }

  /// Its name below the root.
  String shard() {
    return dataset.text().substring(root.text().length() + 1);
  }

  /// The database in a directory where the dataset, or a copy of it, is mounted.
  public Path database(Path mountpoint) {
    return within.isEmpty() ? mountpoint : mountpoint.resolve(within);
  }
}
