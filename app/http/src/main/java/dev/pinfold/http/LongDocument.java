package dev.pinfold.http;

import dev.pinfold.http.json.JsonWriter;
import java.util.function.Consumer;

/// An answer of 200 that is sent while it is written. One that is short is sent as a whole, with
/// its length.
final class LongDocument implements JsonWriter.Parts {

  private static final byte[] NOTHING = new byte[0];

  private final Transport transport;
  private final Stay stay;
  private final boolean hasBody;
  private boolean begun;

  /// What a request of `HEAD` was spared.
  private long left;

  LongDocument(Transport transport, Stay stay) {
    this.transport = transport;
    this.stay = stay;
    this.hasBody = !transport.method().equals("HEAD");
  }

  /// Whether the answer has begun, so that it is 200.
  boolean begun() {
    return begun;
  }

  @Override
  public void part(byte[] bytes, int length) {
    if (!hasBody) {
      left += length;
      return;
    }
    stay.endTurn();
    begin();
    transport.write(bytes, 0, length);
    stay.takeTurn();
  }

  private void begin() {
    if (!begun) {
      begun = true;
      transport.setHeader("Content-Type", "application/json");
      transport.begin(200, null);
    }
  }

  /// Sends what is left.
  void end(byte[] rest, Consumer<byte[]> whole) {
    stay.endTurn();
    if (begun) {
      transport.end(rest, 0, rest.length, "");
    } else if (left == 0) {
      whole.accept(rest);
    } else {
      transport.setHeader("Content-Length", Long.toString(left + rest.length));
      begin();
      transport.end(NOTHING, 0, 0, "");
    }
  }
}
