package dev.pinfold.node.listen;

import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.http.transport.Header;
import dev.pinfold.http.transport.Transport;
import dev.pinfold.node.config.LimitsConfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One request of a [DirectChannel]. The response is buffered, because the agent protocol limits
/// the size of each.
final class DirectRequest implements Transport {
  private static final int READ_BYTES = 64 << 10;

  private final Request request;
  private final Deadline deadline;
  private final LimitsConfig limits;
  private final List<Header> requestHeaders;
  private final List<Request.Header> responseHeaders = new ArrayList<>();
  private final List<InputStream> chunks = new ArrayList<>();
  private boolean contentRead;
  private long bytesSent;
  private volatile int status;
  private volatile boolean ended;
  private volatile boolean aborted;
  private volatile @Nullable IOException failure;

  DirectRequest(Request request, Deadline deadline, LimitsConfig limits) {
    this.request = request;
    this.deadline = deadline;
    this.limits = limits;
    this.requestHeaders =
        request.headers().stream().map(each -> new Header(each.name(), each.value())).toList();
  }

  /// Returns the response, once the handler has returned.
  Response response() throws IOException {
    IOException cause = failure;
    if (cause != null) {
      throw cause;
    }
    if (!ended) {
      throw new IOException("the server aborted the response");
    }
    setHeader("Content-Length", Long.toString(bytesSent));
    return new Response(
        status,
        responseHeaders,
        new SequenceInputStream(Collections.enumeration(chunks)),
        bytesSent);
  }

  @Override
  public String method() {
    return request.method();
  }

  @Override
  public String rawPath() {
    int mark = request.target().indexOf('?');
    return mark < 0 ? request.target() : request.target().substring(0, mark);
  }

  @Override
  public @Nullable String rawQuery() {
    int mark = request.target().indexOf('?');
    return mark < 0 ? null : request.target().substring(mark + 1);
  }

  @Override
  public List<Header> requestHeaders() {
    return requestHeaders;
  }

  @Override
  public String remoteAddress() {
    return "127.0.0.1:0";
  }

  @Override
  public int bodyBytesMax() {
    return limits.bodyBytes();
  }

  @Override
  public Duration readTimeout() {
    return limits.readTimeout();
  }

  @Override
  public long contentLength() {
    return request.stream() == null ? request.content().length : request.streamLength();
  }

  @Override
  public @Nullable ByteBuffer read(long deadlineNanos) {
    requireCaller();
    InputStream stream = request.stream();
    if (stream == null) {
      boolean first = !contentRead && request.content().length > 0;
      contentRead = true;
      return first ? ByteBuffer.wrap(request.content()) : null;
    }
    try {
      byte[] bytes = new byte[READ_BYTES];
      int count = stream.read(bytes);
      deadline.extend();
      return count < 0 ? null : ByteBuffer.wrap(bytes, 0, count);
    } catch (IOException e) {
      failure = e;
      throw Transport.gone();
    }
  }

  private void requireCaller() {
    if (aborted) {
      throw Transport.gone();
    }
  }

  @Override
  public void setHeader(String name, String value) {
    responseHeaders.removeIf(each -> each.name().equalsIgnoreCase(name));
    addHeader(name, value);
  }

  @Override
  public void addHeader(String name, String value) {
    responseHeaders.add(new Request.Header(name, value));
  }

  @Override
  public void answer(int status, byte @Nullable [] body) {
    begin(status, null);
    if (body != null) {
      add(body);
    }
    ended = true;
  }

  @Override
  public void begin(int status, @Nullable String trailerName) {
    requireCaller();
    this.status = status;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    requireCaller();
    deadline.extend();
    add(Arrays.copyOfRange(bytes, offset, offset + length));
  }

  private void add(byte[] chunk) {
    chunks.add(new ByteArrayInputStream(chunk));
    bytesSent += chunk.length;
  }

  @Override
  public void end(byte[] bytes, int offset, int length, String trailerValue) {
    write(bytes, offset, length);
    if (!trailerValue.isEmpty()) {
      failure = new IOException(trailerValue);
    }
    ended = true;
  }

  @Override
  public boolean clientGone() {
    return aborted;
  }

  @Override
  public boolean begun() {
    return status != 0;
  }

  @Override
  public boolean ended() {
    return ended;
  }

  @Override
  public void abort() {
    aborted = true;
  }

  @Override
  public long bytesSent() {
    return bytesSent;
  }
}
