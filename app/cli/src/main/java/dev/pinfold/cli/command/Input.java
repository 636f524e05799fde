package dev.pinfold.cli.command;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.files.PlainInput;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.ZipException;

/// A file or standard input, decompressed and decoded to UTF-8 by [PlainInput]. I/O errors become
/// problems that name the input, except for [InterruptedIOException], which signals a shutdown
/// request.
///
/// Not thread-safe.
public final class Input extends InputStream {

  /// The name of standard input.
  public static final String STANDARD = "-";

  private final String name;
  private final long size;
  private final Counted counted;
  private final InputStream in;

  private Input(String name, long size, Charset charset, InputStream raw) {
    this.name = name;
    this.size = size;
    this.counted = new Counted(raw);
    this.in = new PlainInput(counted, charset, "the same command with - for FILE");
  }

  static Input open(String name, Charset charset, InputStream standard, Interruption interruption) {
    if (name.equals(STANDARD)) {
      return new Input(
          "standard input", 0, charset, new InterruptibleInput(() -> standard, interruption));
    }
    try {
      Path file = Path.of(name);
      // Opening a pipe or reading a device can block indefinitely.
      boolean waits = Files.exists(file) && !Files.isRegularFile(file);
      return waits
          ? new Input(
              name,
              0,
              charset,
              new InterruptibleInput(() -> Files.newInputStream(file), interruption))
          : new Input(name, Files.size(file), charset, Files.newInputStream(file));
    } catch (IOException e) {
      throw problem(name, e);
    } catch (InvalidPathException e) {
      throw problem(name, new IOException(e.getReason(), e));
    }
  }

  /// Checks that a file exists, so that a command can fail before it reads any of its inputs.
  ///
  /// @throws ProblemException `file_not_found`
  public static void requireFile(String name) {
    try {
      if (!name.equals(STANDARD) && !Files.exists(Path.of(name))) {
        throw problem(name, new NoSuchFileException(name));
      }
    } catch (InvalidPathException e) {
      throw problem(name, new IOException(e.getReason(), e));
    }
  }

  private static ProblemException problem(String name, IOException e) {
    // Opening cannot propagate an InterruptedIOException. Nothing has been read, so nothing is
    // lost.
    if (e instanceof InterruptedIOException) {
      return new ProblemException(Interruption.problem("interrupted while opening " + name), e);
    }
    boolean broken = e instanceof ZipException || e instanceof EOFException;
    return new ProblemException(
        broken
            ? Problem.of(
                    Problem.Kind.INVALID,
                    ErrorCodes.INVALID_GZIP,
                    "the compressed data in "
                        + name
                        + " is truncated or corrupt: "
                        + e.getMessage())
                .with("file", name)
            : Failures.file(name, e),
        e);
  }

  /// The name, for messages.
  public String name() {
    return name;
  }

  /// Returns the size in bytes before decompression, or 0 if it is unknown.
  public long size() {
    return size;
  }

  /// Returns the number of bytes read so far, before decompression.
  public long consumed() {
    return counted.count;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    try {
      return in.read(bytes, from, length);
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      throw problem(name, e);
    }
  }

  @Override
  public void close() throws IOException {
    counted.close();
  }

  /// Counts the bytes that are read.
  private static final class Counted extends FilterInputStream {
    private long count;

    Counted(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      int read = super.read();
      count += read < 0 ? 0 : 1;
      return read;
    }

    @Override
    public int read(byte[] b, int from, int length) throws IOException {
      int read = super.read(b, from, length);
      count += Math.max(0, read);
      return read;
    }
  }
}
