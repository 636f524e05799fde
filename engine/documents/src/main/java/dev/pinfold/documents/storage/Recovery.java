package dev.pinfold.documents.storage;

import dev.pinfold.base.Problem;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of repairing a damaged database.
///
/// @param damage the damage that was found; null if the database was intact
/// @param kept the damaged files, under their new names
public record Recovery(@Nullable Problem damage, List<Path> kept) {

  public Recovery {
    kept = List.copyOf(kept);
  }
}
