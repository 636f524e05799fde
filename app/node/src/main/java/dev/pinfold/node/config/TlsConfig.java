package dev.pinfold.node.config;

import dev.pinfold.node.config.value.Setting;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The TLS certificate of a listener.
/// @param certificateFile the PEM chain, starting with the server's certificate
/// @param keyFile the unencrypted PEM private key
public record TlsConfig(Path certificateFile, Path keyFile) {

  /// Reads both keys. Returns null if TLS is not configured.
  static @Nullable TlsConfig read(
      ConfigReader reader, Setting<@Nullable Path> certificate, Setting<@Nullable Path> key) {
    Path certificateFile = reader.get(certificate);
    Path keyFile = reader.get(key);
    if (certificateFile != null && keyFile != null) {
      return new TlsConfig(certificateFile, keyFile);
    }
    if (reader.sound(certificate, key) && (certificateFile != null || keyFile != null)) {
      Setting<?> missing = certificateFile == null ? certificate : key;
      Setting<?> given = certificateFile == null ? key : certificate;
      reader.wrong(missing, "must be set together with " + given.path(), "both keys or neither");
    }
    return null;
  }
}
