package dev.pinfold.node.relay;

import dev.pinfold.http.Api;
import dev.pinfold.http.limit.RequestPermit;
import dev.pinfold.http.transport.Header;
import dev.pinfold.http.transport.Transport;
import dev.pinfold.replication.Tenure;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// One attempt to serve a request locally, in this member's current role. The response is sent only
/// once it is known to be valid. Otherwise it is withheld so that the request can be retried
/// elsewhere.
final class Attempt implements Transport {

  private final Transport client;
  private final ReplayableBody.Reader body;
  private final @Nullable String operation;
  private final boolean resumed;
  private final Tenure tenure;
  private final IntPredicate valid;
  private final List<Runnable> headers = new ArrayList<>();
  private volatile boolean withheld;

  /// @param resumed see [Call#resumed]; a forwarded request has the header already
  /// @param valid decides from the status whether the response may be sent
  Attempt(
      Transport client,
      ReplayableBody.Reader body,
      @Nullable String operation,
      boolean resumed,
      Tenure tenure,
      IntPredicate valid) {
    this.client = client;
    this.body = body;
    this.operation = operation;
    this.resumed = resumed;
    this.tenure = tenure;
    this.valid = valid;
  }

  AttemptResult run(Api api) {
    if (!tenure.enter()) {
      return AttemptResult.UNTOUCHED;
    }
    try {
      api.handle(this);
    } finally {
      tenure.leave();
    }
    return withheld ? AttemptResult.UNKNOWN : AttemptResult.ANSWERED;
  }

  private void release(int status) {
    if (withheld || !valid.test(status)) {
      withheld = true;
      throw Transport.gone();
    }
    headers.forEach(Runnable::run);
  }

  private void verifyGoingOn() {
    if (withheld || tenure.hasEnded()) {
      withheld = !client.begun();
      throw Transport.gone();
    }
  }

  @Override
  public @Nullable ByteBuffer read(long deadlineNanos) {
    verifyGoingOn();
    return body.read(deadlineNanos);
  }

  @Override
  public void setHeader(String name, String value) {
    headers.add(() -> client.setHeader(name, value));
  }

  @Override
  public void addHeader(String name, String value) {
    headers.add(() -> client.addHeader(name, value));
  }

  @Override
  public void answer(int status, byte @Nullable [] content) {
    release(status);
    client.answer(status, content);
  }

  @Override
  public void begin(int status, @Nullable String trailerName) {
    release(status);
    client.begin(status, trailerName);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    verifyGoingOn();
    client.write(bytes, offset, length);
  }

  @Override
  public void end(byte[] bytes, int offset, int length, String trailerValue) {
    verifyGoingOn();
    client.end(bytes, offset, length, trailerValue);
  }

  @Override
  public void abort() {
    if (!withheld) {
      client.abort();
    }
  }

  @Override
  public @Nullable String operationId() {
    return operation;
  }

  // ---- delegated to the client's transport

  @Override
  public String method() {
    return client.method();
  }

  @Override
  public String rawPath() {
    return client.rawPath();
  }

  @Override
  public @Nullable String rawQuery() {
    return client.rawQuery();
  }

  @Override
  public @Nullable String header(String name) {
    return resumed && name.equals(RequestPermit.WAIT) ? "true" : client.header(name);
  }

  @Override
  public List<String> headers(String name) {
    return client.headers(name);
  }

  @Override
  public List<Header> requestHeaders() {
    return client.requestHeaders();
  }

  @Override
  public String remoteAddress() {
    return client.remoteAddress();
  }

  @Override
  public int bodyBytesMax() {
    return client.bodyBytesMax();
  }

  @Override
  public Duration readTimeout() {
    return client.readTimeout();
  }

  @Override
  public long contentLength() {
    return client.contentLength();
  }

  @Override
  public boolean clientGone() {
    return client.clientGone();
  }

  @Override
  public boolean begun() {
    return client.begun();
  }

  @Override
  public boolean ended() {
    return client.ended();
  }

  @Override
  public long bytesSent() {
    return client.bytesSent();
  }
}
