package dev.pinfold.node.webhooks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Sha256;
import dev.pinfold.base.TextFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/// The content of a file with the keys that encrypt webhook secrets.
///
/// @param digest the SHA-256 hash of the file, by which servers compare their copies
/// @param keys at least one key of 32 bytes
public record KeyFile(String digest, List<byte[]> keys) {

  private static final int KEY_BYTES = 32;
  private static final int FILE_BYTES_MAX = 4_096;
  private static final Pattern KEY = Pattern.compile("\\p{XDigit}{64}");

  /// Returns the text of a file with one new key.
  public static String generate() {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return HexFormat.of().formatHex(key) + "\n";
  }

  /// Durably creates a file with one new key, unless another process does so first.
  static void create(Path file) throws IOException {
    Path directory = Disk.makeDirectories(file.toAbsolutePath().resolveSibling(""));
    Path next = Disk.createPrivate(directory.resolve(UUID.randomUUID() + ".new"));
    try {
      Disk.sync(Files.writeString(next, generate()));
      Files.createLink(file, next);
    } catch (FileAlreadyExistsException _) {
      // The other process's key is as good, and may be in use already.
    } finally {
      Files.delete(next);
    }
    for (Path each = directory; each != null && Files.isWritable(each); each = each.getParent()) {
      Disk.sync(each);
    }
  }

  /// Returns the digest of a file, or a placeholder if it is unusable.
  public static String digestOf(Path file) {
    try {
      return Files.exists(file) ? read(file).digest() : "missing";
    } catch (IOException _) {
      // The comparison reports the file as different from a usable one.
      return "unusable";
    }
  }

  static KeyFile read(Path file) throws IOException {
    byte[] content = TextFile.readUtf8(file, FILE_BYTES_MAX);
    List<String> lines =
        new String(content, UTF_8)
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .toList();
    if (lines.isEmpty() || !lines.stream().allMatch(KEY.asMatchPredicate())) {
      throw new IOException(file + " must have 64 hexadecimal digits on each line");
    }
    return new KeyFile(
        HexFormat.of().formatHex(Sha256.newDigest().digest(content)),
        lines.stream().map(HexFormat.of()::parseHex).toList());
  }
}
