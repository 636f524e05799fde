package dev.pinfold.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// Serves an API's OpenAPI document from a classpath resource.
public final class ApiDescription implements Handler {

  private final byte[] yaml;

  private ApiDescription(byte[] yaml) {
    this.yaml = yaml;
  }

  /// Loads `<api>-openapi.yaml`.
  /// @throws IllegalStateException if the resource is missing
  public static ApiDescription of(String api) {
    String name = api + "-openapi.yaml";
    try (InputStream in = ApiDescription.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("Missing resource " + name);
      }
      return new ApiDescription(in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void handle(Exchange exchange) {
    exchange.answer(200, "application/yaml", yaml);
  }
}
