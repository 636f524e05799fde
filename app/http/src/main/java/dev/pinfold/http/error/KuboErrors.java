package dev.pinfold.http.error;

import dev.pinfold.base.Problem;
import dev.pinfold.http.json.Json;

/// The error format of Kubo. Its clients display the message, and some match on it.
final class KuboErrors implements ErrorShape {

  private static final int NORMAL = 0;
  private static final int CLIENT = 1;

  /// Returns 500, which Kubo uses for every failed command.
  @Override
  public int status(Problem.Kind kind) {
    return 500;
  }

  @Override
  public String contentType() {
    return "application/json";
  }

  @Override
  public byte[] body(Failure failure, String requestId) {
    return Json.document(
        json ->
            json.beginObject()
                .text("Message", ErrorText.sentence(failure, requestId))
                .number("Code", failure.status() == 400 ? CLIENT : NORMAL)
                .text("Type", "error")
                .endObject());
  }
}
