package dev.pinfold.http.error;

import dev.pinfold.http.json.Json;

/// The error format of the IPFS Cluster API. Its clients show only the message, so details are
/// appended to it.
final class ClusterErrors implements ErrorShape {

  @Override
  public String contentType() {
    return "application/json";
  }

  @Override
  public byte[] body(Failure failure, String requestId) {
    return Json.document(
        out ->
            out.beginObject()
                .number("code", failure.status())
                .text("message", ErrorText.sentence(failure, requestId))
                .endObject());
  }
}
