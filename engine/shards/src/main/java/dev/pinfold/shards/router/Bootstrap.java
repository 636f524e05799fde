package dev.pinfold.shards.router;

import dev.pinfold.documents.storage.SlotHash;
import org.jspecify.annotations.Nullable;

/// What a new cluster takes over from the backup of a lost one.
///
/// @param hash the slot hash on which the backup's homes depend, or null to generate one
public record Bootstrap(InitialRestore restore, @Nullable SlotHash hash) {
  public static final Bootstrap EMPTY = new Bootstrap(InitialRestore.NONE, null);
}
