package dev.pinfold.feeds;

import java.io.IOException;

/// A system that a feed is carried to. Making one asks the system nothing.
///
/// Used by one thread. An `IOException` means that a call may have had its effect, and is tried
/// again.
public interface Sink extends AutoCloseable {
  Pace pace();

  /// Opens the copy that people use, and makes it if it is not there.
  Copy open() throws IOException;

  @Override
  void close() throws IOException;

  /// A sink in which a second copy can be made beside the first.
  interface Rebuildable extends Sink {
    /// Opens the second copy, and makes it if it is not there.
    Copy openNext() throws IOException;

    /// Puts the second copy in the place of the first, with its progress. Both are closed.
    void promote() throws IOException;

    /// Deletes what is in the place of the second copy, if anything is.
    void dropNext() throws IOException;
  }
}
