package dev.pinfold.http;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.limit.RequestPermit;
import dev.pinfold.http.transport.Transport;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// Iterates over the lines of a request body as they arrive, without waiting for the following
/// line. Empty lines are skipped, and the last line needs no line break.
/// The listener's read timeout applies to each line, starting when it is requested.
/// Lines count against the request's memory from their arrival until [LineBatches] releases them or
/// the request ends.
public final class Lines implements Iterator<byte[]> {

  private final Transport transport;
  private final RequestPermit permit;
  private final int lineBytesMax;
  private @Nullable ByteBuffer part;
  private byte @Nullable [] next;
  private boolean ended;

  /// Whether the rest of an overlong line is still being skipped.
  private boolean skipping;

  private long number;

  Lines(Transport transport, RequestPermit permit, int lineBytesMax) {
    this.permit = permit;
    this.transport = transport;
    this.lineBytesMax = lineBytesMax;
  }

  RequestPermit permit() {
    return permit;
  }

  /// Returns the 1-based number of the line that [#next] last returned, counting empty lines.
  public long number() {
    return next == null ? number : number - 1;
  }

  /// Blocks until the next line or the end of the body arrives.
  /// @throws FailureException 413 if the line is too long, in which case the next call skips it;
  ///     408 on timeout; 400 if the body is malformed
  @Override
  public boolean hasNext() {
    if (next == null && !ended) {
      next = readLine();
    }
    return next != null;
  }

  @Override
  public byte[] next() {
    byte[] line = hasNext() ? next : null;
    if (line == null) {
      throw new NoSuchElementException();
    }
    next = null;
    return line;
  }

  private byte @Nullable [] readLine() {
    long deadlineNanos = System.nanoTime() + transport.readTimeout().toNanos();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (true) {
      ByteBuffer bytes = part;
      if (bytes == null || !bytes.hasRemaining()) {
        bytes = transport.read(deadlineNanos);
        part = bytes;
        if (bytes == null) {
          ended = true;
          number += skipping ? 0 : 1;
          return line.size() == 0 ? null : trimmed(line);
        }
      }
      if (skipping) {
        skipping = !skipLine(bytes);
        continue;
      }
      int start = bytes.position();
      int end = start;
      while (end < bytes.limit() && bytes.get(end) != '\n') {
        end++;
      }
      if (line.size() + (end - start) > lineBytesMax) {
        skipping = true;
        number++;
        permit.release(line.size());
        throw Failure.of(413, ErrorCodes.LINE_TOO_LONG, "A line in the request body is too long.")
            .with("line", number)
            .with("bytes_max", lineBytesMax)
            .raise();
      }
      permit.hold(end - start);
      line.write(bytes.array(), bytes.arrayOffset() + start, end - start);
      if (end < bytes.limit()) {
        bytes.position(end + 1);
        number++;
        byte[] whole = trimmed(line);
        if (whole.length > 0) {
          return whole;
        }
        line.reset();
      } else {
        bytes.position(end);
      }
    }
  }

  /// @return whether the line ends in these bytes
  private static boolean skipLine(ByteBuffer bytes) {
    while (bytes.hasRemaining()) {
      if (bytes.get() == '\n') {
        return true;
      }
    }
    return false;
  }

  private byte[] trimmed(ByteArrayOutputStream line) {
    byte[] bytes = line.toByteArray();
    boolean carriageReturn = bytes.length > 0 && bytes[bytes.length - 1] == '\r';
    permit.release(carriageReturn ? 1 : 0);
    return carriageReturn ? Arrays.copyOf(bytes, bytes.length - 1) : bytes;
  }
}
