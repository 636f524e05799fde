package dev.pinfold.http.cluster;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Query;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.form.FormConverter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;

/// The multipart body of a request.
public class RequestSource implements UploadSource {

  private final Exchange exchange;
  private final long length;

  /// @param announced the length of a body without `Content-Length`; 0 if unknown
  /// @throws dev.pinfold.http.error.FailureException 400 if the body is not a form
  public RequestSource(Exchange exchange, long announced) {
    this.exchange = exchange;
    String header = Objects.requireNonNullElse(exchange.header("Content-Length"), "");
    this.length = header.matches("\\d{1,18}") ? Long.parseLong(header) : announced;
    if (!Objects.requireNonNullElse(exchange.header("Content-Type"), "").startsWith("multipart/")) {
      throw Failure.of(
              400,
              ErrorCodes.NOT_MULTIPART,
              "error creating multipart reader: request Content-Type isn't multipart/form-data")
          .raise();
    }
  }

  @Override
  public Query query() {
    return exchange.query();
  }

  @Override
  public long length() {
    return length;
  }

  protected InputStream body() {
    return exchange.body();
  }

  @Override
  public void convert(FormConverter converter, FormConverter.Copier copier, OutputStream out)
      throws IOException {
    converter.convert(
        body(), Objects.requireNonNullElse(exchange.header("Content-Type"), ""), copier, out);
  }

  @Override
  public void hold(long bytes) {
    exchange.hold(bytes);
  }

  @Override
  public boolean isWanted() {
    return !exchange.clientGone();
  }
}
