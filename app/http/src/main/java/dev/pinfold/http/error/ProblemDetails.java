package dev.pinfold.http.error;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.json.Json;

/// The RFC 9457 error format. `type` is a URN with the error code, `title` is the message, and
/// `details` has the values.
final class ProblemDetails implements ErrorShape {

  @Override
  public String contentType() {
    return "application/problem+json";
  }

  @Override
  public byte[] body(Failure failure, String requestId) {
    return Json.document(
        out -> {
          out.beginObject()
              .text("type", "urn:pinfold:problem:" + failure.code())
              .text("title", failure.message())
              .number("status", failure.status())
              .text("code", failure.code())
              .text("request_id", requestId);
          if (failure.code().equals(ErrorCodes.AGENT_OUTDATED)) {
            // Such an agent logs this field instead of the title.
            out.text("message", failure.message());
          }
          if (!failure.details().isEmpty()) {
            out.name("details").value(failure.details());
          }
          out.endObject();
        });
  }
}
