package dev.pinfold.cli.command;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ProblemException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// A line-oriented output file, gzip-compressed if its name ends in `.gz`. I/O errors become
/// problems that name the file. A new or replaced file is private, because it lists pins or
/// documents.
///
/// Not thread-safe.
public final class OutputFile implements AutoCloseable {

  private static final int BUFFER_BYTES = 1 << 16;

  private final Path file;
  private final @Nullable Path part;
  private final OutputStream out;
  private boolean closed;

  private OutputFile(Path file, @Nullable Path part) {
    this.file = file;
    this.part = part;
    try {
      if (part != null) {
        // The file of an interrupted run may have wider permissions.
        Files.deleteIfExists(part);
        Disk.createPrivate(part);
      } else if (Files.notExists(file)) {
        Disk.openPrivate(file, StandardOpenOption.CREATE).close();
      }
      OutputStream raw =
          new BufferedOutputStream(Files.newOutputStream(part == null ? file : part), BUFFER_BYTES);
      if (Terminal.isTerminal(file)) {
        raw = new TerminalStream(raw);
      }
      this.out = file.toString().endsWith(".gz") ? new GZIPOutputStream(raw, BUFFER_BYTES) : raw;
    } catch (IOException e) {
      throw problem(e);
    }
  }

  /// Opens a file for direct writing.
  ///
  /// @throws ProblemException `file_denied`, `file_failed`
  public static OutputFile open(Path file) {
    return new OutputFile(file, null);
  }

  /// Opens a file that is created or replaced only by [#commit]. Until then the lines go to a
  /// sibling file with the suffix `.part`.
  ///
  /// @throws ProblemException `file_denied`, `file_failed`
  public static OutputFile replacing(Path file) {
    Path name = file.getFileName();
    boolean isDevice = Files.exists(file) && !Files.isRegularFile(file);
    if (isDevice || name == null) {
      return open(file);
    }
    try {
      Path target = Files.exists(file) ? file.toRealPath() : file;
      return new OutputFile(target, target.resolveSibling(name + ".part"));
    } catch (IOException e) {
      throw new ProblemException(Failures.file(file.toString(), e), e);
    }
  }

  private ProblemException problem(IOException e) {
    return new ProblemException(Failures.file(file.toString(), e), e);
  }

  /// Appends the contents of another file.
  ///
  /// @throws ProblemException `file_failed`
  public void copy(Path other) {
    try {
      Files.copy(other, out);
    } catch (IOException e) {
      throw problem(e);
    }
  }

  /// Writes a line.
  ///
  /// @throws ProblemException `file_failed`
  public void line(byte[] utf8) {
    try {
      out.write(utf8);
      out.write('\n');
    } catch (IOException e) {
      throw problem(e);
    }
  }

  /// Writes a line.
  ///
  /// @throws ProblemException `file_failed`
  public void line(String text) {
    line(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Finishes writing and moves the file into place.
  ///
  /// @throws ProblemException `file_failed`
  public void commit() {
    try {
      closed = true;
      out.close();
      if (part != null) {
        Files.move(part, file, StandardCopyOption.REPLACE_EXISTING);
      }
    } catch (IOException e) {
      throw problem(e);
    }
  }

  /// Closes the file. An uncommitted replacement is discarded; a directly written file keeps its
  /// lines.
  @Override
  public void close() {
    if (closed && part == null) {
      return;
    }
    try {
      if (!closed) {
        closed = true;
        out.close();
      }
      if (part != null) {
        Files.deleteIfExists(part);
      }
    } catch (IOException e) {
      throw problem(e);
    }
  }
}
