package dev.pinfold.volumes.spec;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The schedule on which a key file is replaced with a generated key.
///
/// @param every the age at which a key is replaced
/// @param escrow null if no escrow files are written
public record RotationSpec(Duration every, @Nullable EscrowTarget escrow) {

  /// The directory that receives an escrow file for each new key, and the file with its passphrase.
  public record EscrowTarget(Path directory, Path passphraseFile) {}
}
