package dev.pinfold.http.form;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/// Reports the length of each read to a listener, which may throw to enforce a limit.
public final class CountingStream extends InputStream {
  private final InputStream in;
  private final LongConsumer listener;

  public CountingStream(InputStream in, LongConsumer listener) {
    this.in = in;
    this.listener = listener;
  }

  @Override
  public int read() throws IOException {
    int next = in.read();
    if (next >= 0) {
      listener.accept(1);
    }
    return next;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int count = in.read(bytes, offset, length);
    if (count > 0) {
      listener.accept(count);
    }
    return count;
  }
}
