package dev.pinfold.volumes.spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The source of an encrypted dataset's key, which is 32 bytes or 64 hexadecimal digits.
public sealed interface KeySource {

  /// A file that only its owner may read.
  record InFile(Path file) implements KeySource {

    /// Returns whether another source reads this file, possibly through a link.
    public boolean isSameFile(@Nullable KeySource source) {
      if (!(source instanceof InFile other)) {
        return false;
      }
      try {
        return Files.isSameFile(file, other.file);
      } catch (IOException _) {
        // A file may not exist yet, or may belong to another server's user.
        return file.toAbsolutePath().normalize().equals(other.file.toAbsolutePath().normalize());
      }
    }
  }

  /// A program that prints it, such as the client of a key management service.
  ///
  /// @param argv the program and its arguments, never a line for a shell
  record OfCommand(List<String> argv) implements KeySource {

    public OfCommand {
      argv = List.copyOf(argv);
    }
  }
}
