package dev.pinfold.feeds;

import java.io.IOException;

/// An external system that a feed delivers rows to. Creating a sink does not contact the system.
///
/// Used by one thread. After an `IOException` the call may or may not have taken effect, and it is
/// retried.
public interface Sink extends AutoCloseable {
  Pace pace();

  /// Returns whether each attempt uses quota or costs money. Retries then back off up to the
  /// heartbeat interval, however long that is.
  default boolean isMetered() {
    return false;
  }

  /// Opens the live copy, creating it if necessary.
  Copy open() throws IOException;

  @Override
  void close() throws IOException;

  /// A sink that can build a second copy next to the live one.
  interface Rebuildable extends Sink {
    /// Opens the second copy, creating it if necessary.
    Copy openNext() throws IOException;

    /// Replaces the live copy with the second copy, including its progress. Both must be closed.
    void promote() throws IOException;

    /// Deletes the second copy, if it exists. Never deletes an object that no feed created.
    void dropNext() throws IOException;
  }
}
