package dev.pinfold.http.cluster;

import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.service.ByteQuotas;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;

/// Keeps the uploads of an owner within its quotas. The length of a request body approximates the
/// size of its content, which is checked exactly when a peer has pinned it. Concurrent uploads of
/// an owner share its remaining quota.
///
/// Thread-safe.
final class UploadQuotas {

  /// The part of a body that is assumed to be multipart framing.
  private static final int FRAMING_BYTES = 512;

  /// A long upload reads the remaining quota again after this many bytes.
  private static final long REFRESH_BYTES = 16 << 20;

  private final PinService service;
  private final ByteQuotas byteQuotas;

  /// The bytes reserved by running uploads, by owner number. Synchronize on the map.
  private final Map<Integer, Long> reserved = new HashMap<>();

  UploadQuotas(PinService service, ByteQuotas byteQuotas) {
    this.service = service;
    this.byteQuotas = byteQuotas;
  }

  /// Admits an upload, and returns its body. The caller must close the result, which leaves `body`
  /// open. Reading throws `quota_exceeded` instead of returning bytes beyond the quota.
  ///
  /// @param length the announced length of the body; 0 if unknown
  /// @throws ProblemException `quota_exceeded`, or another reason why the owner may not pin
  Body admit(Owner owner, long length, InputStream body) {
    service.checkMayAdd(owner);
    Body limited = new Body(owner, body);
    if (limited.remaining == 0) {
      throw new ProblemException(byteQuotas.reject(owner, length));
    }
    limited.reserve(length);
    return limited;
  }

  /// The body of an admitted upload. One thread reads it, and another may close it.
  final class Body extends InputStream {
    private final Owner owner;
    private final InputStream in;
    private long remaining;
    private long read;
    private long refreshed;

    // Guarded by `reserved`.
    private long own;
    private boolean closed;

    private Body(Owner owner, InputStream in) {
      this.owner = owner;
      this.in = in;
      this.remaining = byteQuotas.remaining(owner);
    }

    private void reserve(long length) {
      if (remaining == ByteQuotas.UNLIMITED) {
        return;
      }
      synchronized (reserved) {
        long more = length - FRAMING_BYTES - own;
        if (closed || more <= 0) {
          return;
        }
        if (more <= remaining - reserved.getOrDefault(owner.number(), 0L)) {
          reserved.merge(owner.number(), more, Long::sum);
          own += more;
          return;
        }
      }
      throw new ProblemException(byteQuotas.reject(owner, length));
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int count = in.read(bytes, offset, length);
      if (count > 0) {
        read += count;
        if (read - refreshed >= REFRESH_BYTES) {
          refreshed = read;
          remaining = byteQuotas.remaining(owner);
        }
        reserve(read);
      }
      return count;
    }

    @Override
    public void close() {
      synchronized (reserved) {
        closed = true;
        reserved.computeIfPresent(owner.number(), (_, all) -> all == own ? null : all - own);
        own = 0;
      }
    }
  }
}
