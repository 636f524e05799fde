package dev.pinfold.content.kubo;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// A client's request body while it is forwarded to the daemon. Each read extends the deadline.
/// Reads fail after the call has ended.
final class UploadBody extends InputStream {

  /// Small enough for the daemon to read all of it even if it rejects the request.
  private static final int HEAD_BYTES = 32 << 10;

  private final ByteArrayOutputStream head = new ByteArrayOutputStream();
  private final InputStream body;
  private final Deadline deadline;
  private volatile boolean ended;
  private volatile @Nullable RuntimeException failure;

  UploadBody(InputStream body, Deadline deadline) {
    this.body = body;
    this.deadline = deadline;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (ended) {
      throw new IOException("the upload has ended");
    }
    deadline.extend();
    try {
      int count = body.read(bytes, offset, length);
      if (count > 0) {
        head.write(bytes, offset, Math.min(count, HEAD_BYTES - head.size()));
      }
      return count;
    } catch (IOException e) {
      remember(
          new ProblemException(
              Problem.of(
                      Problem.Kind.INVALID,
                      ErrorCodes.UPLOAD_INCOMPLETE,
                      "The request body could not be read to its end.")
                  .with("cause", String.valueOf(e.getMessage())),
              e));
      throw e;
    } catch (RuntimeException e) {
      remember(e);
      throw e;
    }
  }

  /// Returns the first bytes of a large body, or null if the body is small.
  byte @Nullable [] head() {
    return head.size() == HEAD_BYTES ? head.toByteArray() : null;
  }

  private void remember(RuntimeException cause) {
    if (!ended) {
      failure = cause;
    }
  }

  /// Throws the failure of the client's stream, if there was one, so that it is not reported as a
  /// failure of the daemon.
  void throwIfFailed() {
    RuntimeException cause = failure;
    if (cause != null) {
      throw cause;
    }
  }

  /// Ends the forwarding. The caller owns the underlying stream, which stays open.
  @Override
  public void close() {
    ended = true;
  }
}
