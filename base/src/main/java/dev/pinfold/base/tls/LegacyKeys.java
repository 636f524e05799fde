package dev.pinfold.base.tls;

import java.io.IOException;
import java.io.StringReader;
import java.util.Base64;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;

/// Converts PKCS #1 and SEC 1 private keys, which the JDK cannot read. It is separate from
/// [PemContext], which must load without Bouncy Castle in the agent package.
final class LegacyKeys {
  private LegacyKeys() {}

  /// Returns a key in PKCS #8.
  ///
  /// @param label the PEM label: `RSA PRIVATE KEY` or `EC PRIVATE KEY`
  /// @throws IOException if the key is malformed
  static byte[] toPkcs8(String label, byte[] der) throws IOException {
    String pem =
        "-----BEGIN %s-----\n%s\n-----END %s-----\n"
            .formatted(label, Base64.getEncoder().encodeToString(der), label);
    try (PEMParser parser = new PEMParser(new StringReader(pem))) {
      return ((PEMKeyPair) parser.readObject()).getPrivateKeyInfo().getEncoded();
    }
  }
}
