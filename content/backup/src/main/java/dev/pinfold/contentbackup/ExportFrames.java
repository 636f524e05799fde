package dev.pinfold.contentbackup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Reads the CAR files in the body of an export, one after the other. The stream ends with each
/// file until [#next] is called. `app/agent/PROTOCOL.md` specifies the frames. Not thread-safe.
final class ExportFrames extends InputStream {
  private static final int ERROR_BYTES_MAX = 1_000;

  private final DataInputStream body;
  private final BooleanSupplier wanted;
  private int left;
  private boolean ended;
  private @Nullable String reported;
  private @Nullable String broken;

  /// @param wanted is evaluated before each read, and ends the body once it is false
  ExportFrames(InputStream body, BooleanSupplier wanted) {
    this.body = new DataInputStream(body);
    this.wanted = wanted;
  }

  /// Skips the rest of the file. Returns the reason why it was cut short, or null.
  @Nullable String next() {
    byte[] skipped = new byte[ended ? 0 : 16 << 10];
    while (!ended && broken == null) {
      int _ = read(skipped, 0, skipped.length);
    }
    String failure = broken == null ? reported : broken;
    ended = false;
    reported = null;
    return failure;
  }

  /// Returns the reason why no further file can be read, or null.
  @Nullable String broken() {
    return broken;
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  /// A failure ends the file early, which the archive then rejects as incomplete.
  @Override
  public int read(byte[] into, int offset, int length) {
    try {
      return ended || broken != null ? -1 : readFrame(into, offset, length);
    } catch (EOFException _) {
      broken = "the request body is truncated";
    } catch (IOException | RuntimeException e) {
      // A request body reports a timeout or a disconnect with an unchecked exception.
      broken = String.valueOf(e.getMessage());
    }
    return -1;
  }

  private int readFrame(byte[] into, int offset, int length) throws IOException {
    if (!wanted.getAsBoolean()) {
      throw new IOException("the export was cancelled");
    }
    if (left == 0) {
      int header = body.readInt();
      if (header < -ERROR_BYTES_MAX) {
        throw new IOException("a frame has an invalid length");
      }
      if (header <= 0) {
        reported = header == 0 ? null : new String(body.readNBytes(-header), UTF_8);
        ended = true;
        return -1;
      }
      left = header;
    }
    int count = body.read(into, offset, Math.min(length, left));
    if (count < 0) {
      throw new EOFException();
    }
    left -= count;
    return count;
  }
}
