package dev.pinfold.cassandra;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// A ring's self-signed certificate, valid for the addresses of all its nodes. It also serves as
/// the client certificate for mutual TLS.
///
/// @param keyStore a PKCS12 store with the private key
/// @param trustStore a PKCS12 store with only the certificate
/// @param certificate the certificate in PEM format
/// @param password the password of both stores
public record Certificates(Path keyStore, Path trustStore, Path certificate, String password) {

  private static final String ALIAS = "ring";

  /// Creates the certificate.
  static Certificates make(Path directory, List<String> addresses)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    Certificates made =
        new Certificates(
            directory.resolve("keystore.p12"),
            directory.resolve("truststore.p12"),
            directory.resolve("certificate.pem"),
            "pinfold-ring");
    made.delete();
    made.keytool(
        made.keyStore,
        List.of(
            "-genkeypair",
            "-keyalg",
            // GnuTLS in ScyllaDB cannot read the form in which Java stores an EC key.
            "RSA",
            "-validity",
            "365",
            "-dname",
            "CN=ring",
            "-ext",
            "san="
                + String.join(",", addresses.stream().map(address -> "ip:" + address).toList())));
    made.keytool(
        made.keyStore, List.of("-exportcert", "-rfc", "-file", made.certificate.toString()));
    made.keytool(
        made.trustStore, List.of("-importcert", "-noprompt", "-file", made.certificate.toString()));
    return made;
  }

  /// Returns the private key in PEM format.
  String keyPem() throws IOException {
    try {
      char[] secret = password.toCharArray();
      byte[] key =
          KeyStore.getInstance(keyStore.toFile(), secret).getKey(ALIAS, secret).getEncoded();
      return "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
          .formatted(Base64.getMimeEncoder().encodeToString(key));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read the key in " + keyStore, e);
    }
  }

  private void delete() throws IOException {
    for (Path file : List.of(keyStore, trustStore, certificate)) {
      Files.deleteIfExists(file);
    }
  }

  private void keytool(Path store, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
    command.addAll(arguments);
    command.addAll(
        List.of(
            "-alias",
            ALIAS,
            "-keystore",
            store.toString(),
            "-storetype",
            "PKCS12",
            "-storepass",
            password));
    Programs.run("keytool", command, certificate.resolveSibling("keytool.log"));
  }
}
