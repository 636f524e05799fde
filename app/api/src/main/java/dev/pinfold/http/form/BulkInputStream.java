package dev.pinfold.http.form;

import java.io.IOException;
import java.io.InputStream;

/// A stream that implements only the read into an array.
public abstract class BulkInputStream extends InputStream {

  protected BulkInputStream() {}

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  /// Reads at least one byte, unless `length` is 0 or the stream has ended.
  @Override
  public abstract int read(byte[] bytes, int offset, int length) throws IOException;
}
