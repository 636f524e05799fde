package dev.pinfold.feeds.webhooks;

/// Encrypts the signing secrets of webhooks with keys that are kept outside the store. It also
/// accepts the plaintext secrets of earlier releases.
///
/// Implementations are thread-safe.
public interface SecretCipher {

  /// Reads the keys again.
  void refresh();

  /// Returns the stored form of a secret, which is valid only for one webhook.
  ///
  /// @throws dev.pinfold.base.ProblemException `webhook_key_missing` unless every server of the
  ///     store could decrypt the result
  String encrypt(String webhook, String secret);

  /// Returns the secret, which must be [readable][#canDecrypt].
  String decrypt(String webhook, String stored);

  boolean canDecrypt(String stored);

  /// Returns whether a secret is encrypted with the key that [#encrypt] uses.
  boolean isCurrent(String stored);

  /// Says how to supply a missing key.
  String advice();
}
