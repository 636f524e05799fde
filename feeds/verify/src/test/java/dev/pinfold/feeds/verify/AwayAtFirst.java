package dev.pinfold.feeds.verify;

import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Sink;
import java.io.IOException;

/// A real sink whose first copy cannot be reached until the second is opened.
final class AwayAtFirst implements Sink.Rebuildable {
  private final Sink.Rebuildable sink;
  private boolean away = true;

  AwayAtFirst(Sink.Rebuildable sink) {
    this.sink = sink;
  }

  @Override
  public Pace pace() {
    return sink.pace();
  }

  @Override
  public Copy open() throws IOException {
    if (away) {
      throw new IOException("it is away");
    }
    return sink.open();
  }

  @Override
  public Copy openNext() throws IOException {
    away = false;
    return sink.openNext();
  }

  @Override
  public void promote() throws IOException {
    sink.promote();
  }

  @Override
  public void dropNext() throws IOException {
    sink.dropNext();
  }

  @Override
  public void close() throws IOException {
    sink.close();
  }
}
