package dev.pinfold.http.proxy;

import dev.pinfold.agent.KuboPassage;
import dev.pinfold.agent.KuboTimeouts;
import dev.pinfold.agent.http.Request;
import dev.pinfold.http.Header;
import dev.pinfold.http.PassedAnswer;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The RPC API of the daemon behind the proxy. The server adds no credentials to these requests.
public final class ProxiedDaemon implements AutoCloseable {

  private final URI api;
  private final KuboPassage passage;

  /// @param api an HTTP URL, or `/unix/` followed by the path of a socket
  public ProxiedDaemon(URI api) {
    this.api = api;
    this.passage = new KuboPassage(api, KuboTimeouts.DEFAULT.connect());
  }

  /// A request to the daemon.
  ///
  /// @param target the encoded path and query
  /// @param body null for a request without a body
  /// @param length the length of the body, or -1 if it is unknown
  record Call(
      String method,
      String target,
      List<Header> headers,
      @Nullable InputStream body,
      long length) {}

  /// Returns the origin of the pages that the daemon serves locally, such as
  /// `http://127.0.0.1:5001`.
  String origin() {
    int defaultPort = "https".equals(api.getScheme()) ? 443 : 80;
    return "http://127.0.0.1:" + (api.getPort() < 0 ? defaultPort : api.getPort());
  }

  /// Sends a request and waits for the response headers. The caller must close the response.
  ///
  /// @param wanted polled while the daemon sends nothing; `false` cancels the call
  /// @throws dev.pinfold.base.ProblemException if the daemon is unreachable
  Answer call(Call call, BooleanSupplier wanted) {
    Request request =
        new Request(call.method(), call.target())
            .with(
                call.headers().stream()
                    .map(header -> new Request.Header(header.name(), header.value()))
                    .toList());
    return new Answer(
        passage.send(
            call.body() == null ? request : request.body(call.body(), call.length()), wanted));
  }

  /// A response of the daemon. Closing it aborts any transfer that is still in progress.
  record Answer(KuboPassage.Answer answer) implements PassedAnswer, AutoCloseable {

    @Override
    public int status() {
      return answer.status();
    }

    @Override
    public List<Header> headers() {
      return answer.headers().stream()
          .map(field -> new Header(field.name(), field.value()))
          .toList();
    }

    @Override
    public int read(byte[] into) {
      return answer.read(into);
    }

    @Override
    public String streamError() {
      return answer.streamError();
    }

    @Override
    public void close() {
      answer.close();
    }
  }

  @Override
  public void close() {
    passage.close();
  }
}
