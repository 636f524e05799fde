package dev.pinfold.volumes.keys;

import dev.pinfold.volumes.tool.DatasetName;

/// The encryption status of a dataset.
///
/// @param encryption the cipher, such as `aes-256-gcm`, or `off`
/// @param root the encryption root, which is the dataset that owns the key
/// @param isLoaded whether the key is loaded, so that the data is readable
/// @param format `raw`, `hex`, `passphrase` or `none`
/// @param location the ZFS `keylocation`; `prompt` if the key is passed on standard input
public record KeyStatus(
    DatasetName dataset,
    String encryption,
    String root,
    boolean isLoaded,
    String format,
    String location) {

  /// Whether there is a key at all.
  public boolean isEncrypted() {
    return !encryption.equals("off") && !encryption.equals("-");
  }
}
