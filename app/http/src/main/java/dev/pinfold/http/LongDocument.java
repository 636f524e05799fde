package dev.pinfold.http;

import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.http.limit.RequestPermit;
import dev.pinfold.http.transport.Transport;
import java.util.function.Consumer;

/// A 200 response that is sent in chunks while it is written. A short document is sent whole, with
/// its length.
final class LongDocument implements JsonWriter.Parts {

  private static final byte[] NOTHING = new byte[0];

  private final Transport transport;
  private final RequestPermit permit;
  private final boolean hasBody;
  private boolean begun;

  /// The bytes not sent because the method is `HEAD`.
  private long left;

  LongDocument(Transport transport, RequestPermit permit) {
    this.transport = transport;
    this.permit = permit;
    this.hasBody = !transport.method().equals("HEAD");
  }

  /// Returns whether the response has started, which commits the status 200.
  boolean begun() {
    return begun;
  }

  @Override
  public void part(byte[] bytes, int length) {
    if (!hasBody) {
      left += length;
      return;
    }
    permit.endTurn();
    begin();
    transport.write(bytes, 0, length);
    permit.takeTurn();
  }

  private void begin() {
    if (!begun) {
      begun = true;
      transport.setHeader("Content-Type", "application/json");
      transport.begin(200, null);
    }
  }

  /// Sends the remaining bytes.
  void end(byte[] rest, Consumer<byte[]> whole) {
    permit.endTurn();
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
