package dev.pinfold.agent;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.Content;
import org.jspecify.annotations.Nullable;

/// A streaming HTTP response from an IPFS daemon.
///
/// A daemon that fails after the first byte reports the error in a trailer. Reading then throws a
/// [StreamErrorException] at the end of the body.
final class DaemonResponse implements Response.Listener, AutoCloseable {

  private static final String STREAM_ERROR = "X-Stream-Error";

  /// An error that the daemon reported after its response had started.
  static final class StreamErrorException extends IOException {
    private static final long serialVersionUID = 1L;

    StreamErrorException(String message) {
      super(message);
    }
  }

  private final Request request;
  private final Deadline deadline;
  private final TimedBody body;
  private final boolean uploads;
  private final CompletableFuture<Integer> status = new CompletableFuture<>();
  private final AtomicBoolean ended = new AtomicBoolean();

  /// Set before the status.
  private volatile List<KuboPassage.Field> fields = List.of();

  /// Requests the next chunk. Set before the current chunk is handed to the reader.
  private volatile @Nullable Runnable next;

  /// @param uploads whether the request has a body, whose upload may outlast the response
  DaemonResponse(Request request, Deadline deadline, boolean uploads) {
    this.request = request;
    this.deadline = deadline;
    this.body = new TimedBody(deadline);
    this.uploads = uploads;
  }

  /// Waits for the response headers.
  ///
  /// @param wanted called when the deadline passes; `true` extends it
  void awaitHead(BooleanSupplier wanted)
      throws InterruptedException, ExecutionException, TimeoutException {
    while (true) {
      try {
        status.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        return;
      } catch (TimeoutException e) {
        // The upload may have extended the deadline.
        if (deadline.passed()) {
          if (!wanted.getAsBoolean()) {
            throw e;
          }
          deadline.extend();
        }
      }
    }
  }

  /// Returns the HTTP status. Valid once the headers have arrived.
  int status() {
    return status.join();
  }

  /// Returns the response headers.
  List<KuboPassage.Field> fields() {
    return fields;
  }

  TimedBody body() {
    return body;
  }

  @Override
  public void onHeaders(Response response) {
    body.onSubscribe(
        new Flow.Subscription() {
          @Override
          public void request(long count) {
            Runnable more = next;
            // The first chunk arrives without being requested.
            if (more != null) {
              more.run();
            }
          }

          @Override
          public void cancel() {
            abort();
          }
        });
    fields =
        response.getHeaders().stream()
            .map(
                field ->
                    new KuboPassage.Field(
                        field.getName(), Objects.requireNonNullElse(field.getValue(), "")))
            .toList();
    status.complete(response.getStatus());
  }

  @Override
  public void onContent(Response response, Content.Chunk chunk, Runnable demander) {
    ByteBuffer bytes = chunk.getByteBuffer();
    ByteBuffer copy = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    next = demander;
    body.onNext(List.of(copy));
  }

  @Override
  public void onSuccess(Response response) {
    if (uploads) {
      end(response);
    }
  }

  @Override
  public void onFailure(Response response, Throwable failure) {
    fail(failure);
  }

  @Override
  public void onComplete(Result result) {
    Throwable failure = result.getFailure();
    if (failure == null) {
      end(result.getResponse());
    } else {
      fail(failure);
    }
  }

  private void end(Response response) {
    if (!ended.compareAndSet(false, true)) {
      return;
    }
    HttpFields trailers = response.getTrailers();
    String error = trailers == null ? null : trailers.get(STREAM_ERROR);
    if (error == null || error.isEmpty()) {
      body.onComplete();
    } else {
      // Headers are read as Latin-1, and the daemon writes UTF-8.
      byte[] bytes = error.getBytes(StandardCharsets.ISO_8859_1);
      body.onError(new StreamErrorException(new String(bytes, StandardCharsets.UTF_8)));
    }
  }

  private void fail(Throwable failure) {
    if (!status.completeExceptionally(failure) && ended.compareAndSet(false, true)) {
      body.onError(failure);
    }
  }

  private void abort() {
    // It does not matter whether the exchange had already finished.
    CompletableFuture<Boolean> _ =
        request.abort(new IOException("the response was closed before its end"));
  }

  /// Discards the rest of the response and aborts any upload in progress.
  @Override
  public void close() {
    abort();
  }
}
