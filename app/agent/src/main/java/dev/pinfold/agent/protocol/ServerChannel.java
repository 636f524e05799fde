package dev.pinfold.agent.protocol;

import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import java.io.IOException;

/// Carries an agent's requests to the admin API. Implementations are thread-safe.
public interface ServerChannel extends AutoCloseable {

  /// Sends a request.
  ///
  /// @throws java.net.SocketTimeoutException if the deadline passes
  /// @throws java.io.InterruptedIOException if the thread is interrupted
  Response send(Request request, Deadline deadline) throws IOException;

  /// Aborts the requests in flight.
  @Override
  void close();
}
