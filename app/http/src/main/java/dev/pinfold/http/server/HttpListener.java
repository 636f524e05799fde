package dev.pinfold.http.server;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.http.Api;
import dev.pinfold.http.error.Failure;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.http2.FlowControlStrategy;
import org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves one API on a socket, with a virtual thread per request. It supports HTTP/1.0 and
/// HTTP/1.1, with or without TLS. A process may have several listeners. A listener for
/// [content][#startContent] also supports HTTP/2 over TLS.
public final class HttpListener implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);

  /// Threads for accepting, selecting and Jetty's own work. Requests do not use them.
  private static final int SERVER_THREADS_MAX = 8;

  private static final int CONTENT_THREADS_MAX = 64;

  private static final int BUFFER_BYTES = 32 * 1024;

  /// The largest size that Jetty's buffer pool reuses.
  private static final int INPUT_BUFFER_BYTES = 64 * 1024;

  /// The number of concurrent requests on one HTTP/2 connection.
  private static final int STREAMS_MAX = 100;

  private static final Duration CLOSING = Duration.ofSeconds(1);

  private final ListenerConfig config;
  private final Server server;
  private final ServerConnector connector;
  private final OpenConnections connections;
  private final Draining draining = new Draining();

  private HttpListener(ListenerConfig config, boolean content) {
    this.config = config;
    QueuedThreadPool threads = new QueuedThreadPool(SERVER_THREADS_MAX, 1);
    threads.setName(config.name());
    threads.setReservedThreads(0);
    Executor virtual =
        Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name(config.name() + "-request-", 0).factory());
    threads.setVirtualThreadsExecutor(
        content ? platformThreadsBefore(virtual, config.name()) : virtual);
    server = new Server(threads);
    HttpConnectionFactory http = httpFactory();
    if (config.tls() == null) {
      connector = new ServerConnector(server, 1, 1, http);
    } else {
      SslContextFactory.Server tls = new SslContextFactory.Server();
      tls.setSslContext(
          PemContext.of(config.tls().certificateChain(), config.tls().privateKey(), null));
      connector =
          new ServerConnector(
              server,
              1,
              1,
              new SslConnectionFactory(tls, content ? "alpn" : http.getProtocol()),
              http);
    }
    connector.setHost(config.host());
    connector.setPort(config.port());
    connector.setIdleTimeout(config.timeouts().idle().toMillis());
    server.addConnector(connector);
    connections =
        new OpenConnections(
            config.name(),
            config.limits().connections(),
            config.timeouts().head(),
            connector::setAccepting);
    connector.addBean(connections);
    if (content && config.tls() != null) {
      addHttp2(http);
    }
    server.setStopTimeout(0);
  }

  /// A platform thread blocks on a socket more cheaply, and occupies no carrier thread of the APIs.
  /// Requests beyond their number run on virtual threads.
  private static Executor platformThreadsBefore(Executor virtual, String name) {
    return new ThreadPoolExecutor(
        0,
        CONTENT_THREADS_MAX,
        30,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        Thread.ofPlatform().daemon().name(name + "-worker-", 0).factory(),
        (task, _) -> virtual.execute(task));
  }

  private void addHttp2(HttpConnectionFactory http) {
    var http2 = new HTTP2ServerConnectionFactory(http.getHttpConfiguration());
    http2.setMaxConcurrentStreams(STREAMS_MAX);
    // Content requests have no body, so the smallest window limits the memory of a connection.
    http2.setInitialSessionRecvWindow(FlowControlStrategy.DEFAULT_WINDOW_SIZE);
    var alpn = new ALPNServerConnectionFactory("h2", "http/1.1");
    alpn.setDefaultProtocol(http.getProtocol());
    for (AbstractConnectionFactory factory : List.of(alpn, http2)) {
      factory.addEventListener(new NegotiatedConnections(connections));
      connector.addConnectionFactory(factory);
    }
  }

  private HttpConnectionFactory httpFactory() {
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(
        config.limits().headerBytes() + ListenerConfig.Limits.HEADER_SLACK_BYTES);
    http.setOutputBufferSize(BUFFER_BYTES);
    http.setInputBufferSize(INPUT_BUFFER_BYTES);
    // The router decodes and validates the raw path itself.
    http.setUriCompliance(UriCompliance.UNSAFE);
    if (config.tls() != null) {
      // Disable the SNI host check: verifying the certificate's name is the client's decision.
      http.addCustomizer(new SecureRequestCustomizer(false));
    }
    return new HttpConnectionFactory(http) {
      @Override
      public Connection newConnection(Connector onto, EndPoint endPoint) {
        return configure(
            new TimedConnection(getHttpConfiguration(), onto, endPoint, connections),
            onto,
            endPoint);
      }
    };
  }

  /// Starts listening.
  ///
  /// @param exposure whether an unauthenticated API may listen on the network
  /// @throws ProblemException `open_listener`, `unusable_tls_files` or `cannot_listen`
  public static HttpListener start(ListenerConfig config, Api api, Exposure exposure) {
    exposure.check(config, api);
    HttpListener listener = new HttpListener(config, false);
    listener.server.setHandler(
        listener.new Serving((request, response) -> listener.answer(api, request, response)));
    listener.server.setErrorHandler((request, response, callback) ->
        answerMalformed(api, response, TimedConnection.lingering(request, callback)));
    return open(listener);
  }

  /// Serves content directly through Jetty, without the routes and buffers of an [Api].
  public interface ContentHandler {
    /// Sends the response with blocking writes.
    ///
    /// @return false to abort the response
    boolean serve(Request request, Response response);
  }

  /// Starts listening for requests for public content.
  ///
  /// @throws ProblemException `unusable_tls_files` or `cannot_listen`
  public static HttpListener startContent(ListenerConfig config, ContentHandler handler) {
    HttpListener listener = new HttpListener(config, true);
    listener.server.setHandler(listener.new Serving(handler));
    listener.server.setErrorHandler((request, response, callback) -> {
      Content.Sink.write(
          response,
          true,
          HttpStatus.getMessage(response.getStatus()) + "\n",
          TimedConnection.lingering(request, callback));
      return true;
    });
    return open(listener);
  }

  private static HttpListener open(HttpListener listener) {
    ListenerConfig config = listener.config;
    try {
      listener.server.start();
    } catch (Exception e) {
      listener.stopServer();
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.UNAVAILABLE,
                  ErrorCodes.CANNOT_LISTEN,
                  "Cannot listen on the configured address.")
              .with("listener", config.name())
              .with("host", config.host())
              .with("port", config.port())
              .with("reason", String.valueOf(e.getMessage())),
          e);
    }
    listener.connections.start();
    LOG.info(
        "{} listens on {}:{}{}",
        config.name(),
        new InetSocketAddress(config.host(), 0).getAddress().getHostAddress(),
        listener.port(),
        config.tls() == null ? "" : " with TLS");
    return listener;
  }

  /// Returns the bound port, which is the assigned one if port 0 was configured.
  public int port() {
    return connector.getLocalPort();
  }

  /// Returns the number of requests in flight.
  public int requestsInFlight() {
    return draining.inFlight();
  }

  /// Stops accepting connections, waits up to `deadline` for requests in flight, and then closes
  /// all connections.
  ///
  /// @return whether all requests completed
  public boolean stop(Duration deadline) {
    draining.begin();
    // Closes only the accepting socket, not the open connections.
    connector.close();
    boolean drained = draining.await(deadline);
    if (!drained) {
      LOG.warn(
          "{} is stopping with {} requests still in flight", config.name(), draining.inFlight());
    }
    stopServer();
    return drained;
  }

  private void stopServer() {
    connections.stop();
    try {
      server.stop();
    } catch (Exception e) {
      LOG.warn("{} did not stop cleanly", config.name(), e);
    }
  }

  /// Stops, and waits for requests no longer than a second.
  @Override
  public void close() {
    stop(CLOSING);
  }

  private final class Serving extends Handler.Abstract {

    private final ContentHandler handler;

    Serving(ContentHandler handler) {
      this.handler = handler;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
      draining.enter();
      try {
        // A handler may run for longer than the idle timeout.
        request.addIdleTimeoutListener(timeout -> false);
        if (draining.begun()) {
          response.getHeaders().put(HttpHeader.CONNECTION, "close");
        }
        boolean complete = handler.serve(request, response);
        if (request.getConnectionMetaData().getConnection() instanceof TimedConnection timed) {
          timed.answered();
        }
        if (complete) {
          callback.succeeded();
        } else {
          // Jetty does not log an EofException, and an aborted response needs no log entry.
          callback.failed(new EofException("The response was aborted"));
        }
      } finally {
        draining.leave();
      }
      return true;
    }
  }

  private boolean answer(Api api, Request request, Response response) {
    TimedConnection connection = (TimedConnection) request.getConnectionMetaData().getConnection();
    JettyTransport transport = new JettyTransport(request, response, config, connection);
    api.handle(transport);
    return transport.ended();
  }

  /// Responds to an unparsable request in the API's error format.
  private static boolean answerMalformed(Api api, Response response, Callback callback) {
    int status = Math.max(response.getStatus(), 400);
    Failure failure =
        switch (status) {
          case 408 ->
              Failure.of(status, ErrorCodes.REQUEST_TOO_SLOW, "Timed out reading the request.");
          case 413 ->
              Failure.of(status, ErrorCodes.BODY_TOO_LONG, "The request body is too large.");
          case 414 -> Failure.of(status, ErrorCodes.URI_TOO_LONG, "The request URI is too long.");
          case 431 ->
              Failure.of(status, ErrorCodes.HEAD_TOO_LONG, "The request headers are too large.");
          case 500 -> Failure.of(status, ErrorCodes.INTERNAL_ERROR, "internal error");
          default -> Failure.of(status, ErrorCodes.MALFORMED_REQUEST, "The request is malformed.");
        };
    byte[] body = api.errors().body(failure, "none");
    // Close the connection, because the start of the next request cannot be found.
    response.getHeaders().put(HttpHeader.CONNECTION, "close");
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, api.errors().contentType());
    response.getHeaders().put(HttpHeader.CONTENT_LENGTH, body.length);
    response.write(true, ByteBuffer.wrap(body), callback);
    return true;
  }
}
