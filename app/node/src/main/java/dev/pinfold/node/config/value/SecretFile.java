package dev.pinfold.node.config.value;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file with a secret that may be rotated while the server runs.
///
/// Thread-safe.
public final class SecretFile {
  private static final Logger LOG = LoggerFactory.getLogger(SecretFile.class);
  private static final Duration READ_INTERVAL = Duration.ofSeconds(1);

  private final Path file;
  private final Function<Path, Secret> reader;
  private Secret secret;
  private long readNanos = System.nanoTime();
  private boolean invalid;

  /// @throws UnsuitableValueException if the reader rejects the file
  public SecretFile(Path file, Function<Path, Secret> reader) {
    this.file = file;
    this.reader = reader;
    this.secret = reader.apply(file);
  }

  /// Returns the current secret, reading the file at most once a second. While the file is missing
  /// or invalid, as it can be during a rotation, the last valid secret stays in use.
  public synchronized String text() {
    if (System.nanoTime() - readNanos >= READ_INTERVAL.toNanos()) {
      readNanos = System.nanoTime();
      try {
        Secret now = reader.apply(file);
        if (!now.equals(secret)) {
          LOG.info("using the new secret in {}", file);
        }
        secret = now;
        invalid = false;
      } catch (UnsuitableValueException e) {
        if (!invalid) {
          LOG.warn("keeping the previous secret: {}", e.wrong());
        }
        invalid = true;
      }
    }
    return secret.text();
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
