package dev.pinfold.gateway;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.util.BufferUtil;

/// Copies the TAR files and listings that a daemon generates.
final class GeneratedBodies {

  static final String TAR = "application/x-tar";

  private static final int TAR_RECORD_BYTES = 512;
  private static final byte[] LOCAL_LINK =
      ("\"//" + HolderRequest.DOMAIN + "/").getBytes(StandardCharsets.US_ASCII);

  private GeneratedBodies() {}

  /// Copies a TAR file. After a failure, Kubo appends its error message and ends regularly.
  ///
  /// @throws Rejection if the file does not end with an empty record
  static void copyTar(Retrieval retrieval, OutputStream out) throws IOException {
    long length = 0;
    byte last = 1;
    for (ByteBuffer part = retrieval.read(); part != null; part = retrieval.read()) {
      length += part.remaining();
      last = part.hasRemaining() ? part.get(part.limit() - 1) : last;
      BufferUtil.writeTo(part, out);
    }
    if (last != 0 || length % TAR_RECORD_BYTES != 0) {
      throw new Rejection(502, "the daemon could not complete the TAR file");
    }
  }

  /// Copies a listing, and points its links from `localhost` to the reader's gateway.
  static void copyListing(Retrieval retrieval, OutputStream out, String authority)
      throws IOException {
    byte[] link = ("\"//" + authority + "/").getBytes(StandardCharsets.US_ASCII);
    int matched = 0;
    for (ByteBuffer part = retrieval.read(); part != null; part = retrieval.read()) {
      while (part.hasRemaining()) {
        byte next = part.get();
        if (matched > 0 && next != LOCAL_LINK[matched]) {
          out.write(LOCAL_LINK, 0, matched);
          matched = 0;
        }
        if (next != LOCAL_LINK[matched]) {
          out.write(next);
        } else if (++matched == LOCAL_LINK.length) {
          out.write(link);
          matched = 0;
        }
      }
    }
    out.write(LOCAL_LINK, 0, matched);
  }
}
