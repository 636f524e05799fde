package dev.pinfold.node.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/// Reads the files that hold secrets, so that these need not stand in the configuration.
final class SecretFiles {

  private SecretFiles() {}

  /// Reads the token in a file, without the white space around it.
  ///
  /// @throws UnsuitableValueException if it holds none
  static Secret token(Path file) {
    String token = text(file).strip();
    if (token.isEmpty() || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
      throw new UnsuitableValueException(file + " does not hold one token in plain letters");
    }
    return new Secret(token);
  }

  /// Reads the one line of a file.
  ///
  /// @throws UnsuitableValueException if it has none, or more
  static Secret password(Path file) {
    String line = text(file).strip();
    if (line.isEmpty() || line.chars().anyMatch(Character::isISOControl)) {
      throw new UnsuitableValueException(file + " does not hold one line");
    }
    return new Secret(line);
  }

  /// Reads users and passwords from a file of YAML.
  ///
  /// @throws UnsuitableValueException if it holds none
  static Map<String, Secret> credentials(Path file) {
    try {
      return new CredentialsType().read(YamlText.parse(text(file)), file.toAbsolutePath());
    } catch (YamlText.SyntaxException e) {
      throw new UnsuitableValueException(file + " cannot be read in line " + e.line());
    } catch (UnsuitableValueException e) {
      throw new UnsuitableValueException("in " + file + " " + e.wrong());
    }
  }

  private static String text(Path file) {
    try {
      return TextFile.read(file);
    } catch (IOException e) {
      throw new UnsuitableValueException(
          file + " cannot be read (" + e.getClass().getSimpleName() + ")");
    }
  }
}
