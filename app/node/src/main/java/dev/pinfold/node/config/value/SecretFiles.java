package dev.pinfold.node.config.value;

import dev.pinfold.base.Disk;
import dev.pinfold.base.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/// Reads secrets from files, so that they need not appear in the configuration.
public final class SecretFiles {

  private SecretFiles() {}

  /// Reads a token from a file and strips surrounding whitespace.
  /// @throws UnsuitableValueException if the file does not contain exactly one token
  public static Secret token(Path file) {
    String token = text(file).strip();
    if (token.isEmpty() || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
      throw new UnsuitableValueException(
          file + " must contain one token of printable ASCII characters");
    }
    return new Secret(token);
  }

  /// Reads a single-line password from a file.
  /// @throws UnsuitableValueException if the file is empty or has several lines
  public static Secret password(Path file) {
    String line = text(file).strip();
    if (line.isEmpty() || line.chars().anyMatch(Character::isISOControl)) {
      throw new UnsuitableValueException(file + " must contain exactly one line");
    }
    return new Secret(line);
  }

  /// Reads a key or password that may have several lines.
  /// @throws UnsuitableValueException if the file is empty
  public static Secret key(Path file) {
    String key = text(file).strip();
    if (key.isEmpty()) {
      throw new UnsuitableValueException(file + " must not be empty");
    }
    return new Secret(key);
  }

  /// Reads users and passwords from a YAML file.
  /// @throws UnsuitableValueException if the file is invalid or lists no users
  public static Map<String, Secret> credentials(Path file, boolean usersAreOwners) {
    try {
      return new CredentialsType(usersAreOwners)
          .read(YamlText.parse(text(file)), file.toAbsolutePath());
    } catch (YamlText.SyntaxException e) {
      throw new UnsuitableValueException(file + " has a syntax error on line " + e.line());
    } catch (UnsuitableValueException e) {
      throw new UnsuitableValueException(file + ": " + e.wrong());
    }
  }

  private static String text(Path file) {
    try {
      return TextFile.read(file);
    } catch (TextFile.InvalidTextException e) {
      throw new UnsuitableValueException(Disk.reason(e));
    } catch (IOException e) {
      throw new UnsuitableValueException(
          file + " cannot be read (" + e.getClass().getSimpleName() + ")");
    }
  }
}
