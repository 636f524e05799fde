package dev.pinfold.http.transport;

import java.util.List;

/// An upstream server's response that is being proxied to the client.
public interface PassedAnswer {

  /// The HTTP status.
  int status();

  /// Returns the headers. Hop-by-hop headers are not forwarded.
  List<Header> headers();

  /// Reads available body bytes, blocking until some arrive.
  /// @return the number of bytes read, or -1 at the end
  /// @throws dev.pinfold.base.ProblemException if the body is truncated
  int read(byte[] into);

  /// Returns the error reported in the trailer, or "". Valid after the body has ended.
  String streamError();
}
