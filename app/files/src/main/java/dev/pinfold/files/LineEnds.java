package dev.pinfold.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;

/// Converts CR line ends, which spreadsheets for the Macintosh write, to LF. The first line end
/// outside quotes decides: in a file with LF or CRLF, a lone CR is data and stays.
///
/// Not thread-safe.
final class LineEnds extends InputStream {

  private final PushbackInputStream in;
  private boolean usesLf;
  private boolean usesCr;
  private boolean inQuotes;

  LineEnds(InputStream in) {
    this.in = new PushbackInputStream(in);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    int count = in.read(into, offset, length);
    int end = offset + count;
    for (int i = offset; i < end && !usesLf; i++) {
      if (into[i] == '"') {
        inQuotes = !inQuotes;
      } else if (into[i] == '\n') {
        usesLf = !usesCr && !inQuotes;
      } else if (into[i] == '\r' && (usesCr || !inQuotes)) {
        int next = i + 1 < end ? into[i + 1] : peek();
        // CR CR LF results from converting a file twice.
        if (next != '\n' && (usesCr || next != '\r')) {
          usesCr = true;
          into[i] = '\n';
        }
      }
    }
    return count;
  }

  private int peek() throws IOException {
    int next = in.read();
    if (next >= 0) {
      in.unread(next);
    }
    return next;
  }
}
