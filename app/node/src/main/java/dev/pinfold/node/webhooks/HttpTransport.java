package dev.pinfold.node.webhooks;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.AddressPolicy;
import dev.pinfold.content.http.Response;
import dev.pinfold.feeds.webhooks.Transport;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.ProxyAuthenticationProtocolHandler;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.client.WWWAuthenticationProtocolHandler;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.util.SocketAddressResolver;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.jspecify.annotations.Nullable;

/// Sends webhooks with Jetty's client, which starts with the first request. It uses no proxy,
/// follows no redirect, and discards response bodies.
final class HttpTransport implements Transport, AutoCloseable {

  private static final int THREADS_MAX = 8;
  private static final int PORT_MAX = 65_535;
  private static final int RESPONSE_BYTES_MAX = 64 << 10;
  private static final int ERROR_CHARS_MAX = 200;

  /// Senders limit their own concurrency. Webhooks on one host must not wait for each other.
  private static final int CONNECTIONS_MAX = 100_000;

  private final AddressPolicy policy;
  private final Duration timeout;

  /// A DNS lookup blocks its thread, so a slow one must not occupy a shared pool.
  private final ExecutorService lookups =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("webhook-dns").daemon().factory());

  @GuardedBy("this")
  private @Nullable HttpClient client;

  HttpTransport(AddressPolicy policy, Duration timeout) {
    this.policy = policy;
    this.timeout = timeout;
  }

  @Override
  public void check(String url) {
    URI uri = parse(url);
    if (uri == null
        || !("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
        || uri.getHost() == null
        || uri.getRawUserInfo() != null
        || uri.getRawFragment() != null
        || uri.getPort() == 0
        || uri.getPort() > PORT_MAX
        || !url.equals(uri.toASCIIString())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_WEBHOOK_URL,
              "a webhook URL must be an ASCII http or https URL with a host, and without"
                  + " credentials or a fragment"));
    }
    List<InetAddress> known = knownAddresses(uri.getHost());
    if (!known.isEmpty() && known.stream().noneMatch(policy::allows)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.WEBHOOK_ADDRESS_NOT_ALLOWED,
                  "a webhook may reach only public addresses, unless the operator lists others in"
                      + " webhooks.allowed-networks")
              .with("host", uri.getHost()));
    }
  }

  private static @Nullable URI parse(String url) {
    try {
      return new URI(url);
    } catch (URISyntaxException _) {
      return null;
    }
  }

  /// Returns the addresses of a host that are known without DNS. [CheckedResolver] checks all
  /// others when it connects.
  private static List<InetAddress> knownAddresses(String host) {
    if (host.equalsIgnoreCase("localhost")) {
      return List.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("::1"));
    }
    try {
      return List.of(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException _) {
      return List.of();
    }
  }

  @Override
  public CompletableFuture<Response> post(String url, Map<String, String> headers, String body) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    AtomicLong received = new AtomicLong();
    try {
      client()
          .POST(url)
          .headers(fields -> headers.forEach(fields::put))
          .body(new BytesRequestContent("application/json", body.getBytes(StandardCharsets.UTF_8)))
          .timeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
          .onResponseContent(
              (answer, content) -> {
                if (received.addAndGet(content.remaining()) > RESPONSE_BYTES_MAX) {
                  var _ = answer.abort(new IOException("the response is too long"));
                }
              })
          .send(
              result -> {
                var _ = response.completeAsync(() -> response(result), Runnable::run);
              });
    } catch (IllegalArgumentException _) {
      response.complete(new Response(0, "the URL is invalid", Duration.ZERO));
    }
    return response;
  }

  /// The status decides, even if the rest of the response is lost.
  private Response response(Result result) {
    int status = result.getResponse().getStatus();
    if (status < 200) {
      return new Response(0, describe(result.getFailure()), Duration.ZERO);
    }
    String delay = result.getResponse().getHeaders().get(HttpHeader.RETRY_AFTER);
    boolean isSeconds = delay != null && delay.matches("\\d{1,9}");
    return new Response(status, "", Duration.ofSeconds(isSeconds ? Long.parseLong(delay) : 0));
  }

  /// Describes a failure to the owner, without details of the server's network.
  private String describe(@Nullable Throwable failure) {
    return switch (failure) {
      case CheckedResolver.NotAllowedException e -> String.valueOf(e.getMessage());
      case UnknownHostException _ -> "the host name cannot be resolved";
      case ConnectException _ -> "the connection was refused";
      case TimeoutException _, SocketTimeoutException _ ->
          "no response within " + timeout.toSeconds() + " s";
      case SSLException e -> {
        String text = "TLS failed: " + e.getMessage();
        yield text.substring(0, Math.min(text.length(), ERROR_CHARS_MAX));
      }
      case null, default -> "the connection ended without a valid HTTP response";
    };
  }

  private synchronized HttpClient client() {
    if (client == null) {
      // An interrupt during the start would close the client's selector, and senders are stopped
      // by interrupts. The join is not interruptible, and keeps the interrupt for the caller.
      client = CompletableFuture.supplyAsync(this::startClient, lookups).join();
    }
    return client;
  }

  private HttpClient startClient() {
    HttpClient made = new HttpClient();
    QueuedThreadPool threads = new QueuedThreadPool(THREADS_MAX, 1);
    threads.setName("webhook-http");
    threads.setDaemon(true);
    threads.setReservedThreads(0);
    made.setExecutor(threads);
    made.setScheduler(new ScheduledExecutorScheduler("webhook-timeouts", true));
    made.setSocketAddressResolver(
        new CheckedResolver(
            new SocketAddressResolver.Async(lookups, made.getScheduler(), timeout.toMillis()),
            policy));
    made.setConnectTimeout(timeout.toMillis());
    made.setIdleTimeout(2 * timeout.toMillis());
    made.setDestinationIdleTimeout(4 * timeout.toMillis());
    made.setMaxConnectionsPerDestination(CONNECTIONS_MAX);
    made.setMaxRequestsQueuedPerDestination(CONNECTIONS_MAX);
    made.setFollowRedirects(false);
    made.setHttpCookieStore(new HttpCookieStore.Empty());
    made.setUserAgentField(new HttpField(HttpHeader.USER_AGENT, "pinfold"));
    try {
      SslContextFactory.Client tls = new SslContextFactory.Client();
      tls.setSslContext(SSLContext.getDefault());
      made.setSslContextFactory(tls);
      made.start();
    } catch (Exception e) {
      throw new IllegalStateException("cannot start the HTTP client for webhooks", e);
    }
    made.getContentDecoderFactories().clear();
    made.getProtocolHandlers().remove(WWWAuthenticationProtocolHandler.NAME);
    made.getProtocolHandlers().remove(ProxyAuthenticationProtocolHandler.NAME);

    return made;
  }

  @Override
  public synchronized void close() {
    lookups.shutdownNow();
    try {
      if (client != null) {
        client.stop();
      }
    } catch (Exception e) {
      throw new IllegalStateException("cannot stop the HTTP client for webhooks", e);
    }
  }
}
