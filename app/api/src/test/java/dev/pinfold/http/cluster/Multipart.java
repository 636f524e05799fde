package dev.pinfold.http.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.http.MemoryTransport;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;

/// Builds the body of an upload.
public final class Multipart {

  private static final String BOUNDARY = "the-boundary";
  public static final String TYPE = "multipart/form-data; boundary=" + BOUNDARY;

  private final ByteArrayOutputStream parts = new ByteArrayOutputStream();

  /// Returns a body with one file for each text, named `0`, `1` and so on.
  public static Multipart of(String... contents) {
    Multipart body = new Multipart();
    for (int i = 0; i < contents.length; i++) {
      body.file(String.valueOf(i), contents[i].getBytes(UTF_8));
    }
    return body;
  }

  public Multipart file(String name, byte[] content) {
    String headers =
        "--%s\r\nContent-Disposition: form-data; name=\"file\"; filename=\"%s\"\r\n\r\n"
            .formatted(BOUNDARY, URLEncoder.encode(name, UTF_8));
    parts.writeBytes(headers.getBytes(UTF_8));
    parts.writeBytes(content);
    parts.writeBytes("\r\n".getBytes(UTF_8));
    return this;
  }

  /// Returns a request whose body lacks the final delimiter, and has not ended.
  public MemoryTransport unfinished(String target) {
    return new MemoryTransport("POST", target, "Content-Type", TYPE)
        .with("Transfer-Encoding", "chunked")
        .send(parts.toByteArray());
  }

  /// Returns the complete body.
  public byte[] bytes() {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.writeBytes(parts.toByteArray());
    body.writeBytes(("--" + BOUNDARY + "--\r\n").getBytes(UTF_8));
    return body.toByteArray();
  }

  /// Returns a complete request.
  public MemoryTransport post(String target) {
    return unfinished(target).send("--" + BOUNDARY + "--\r\n").finish();
  }
}
