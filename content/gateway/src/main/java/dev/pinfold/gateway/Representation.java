package dev.pinfold.gateway;

import dev.pinfold.gateway.dag.DagPath;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The content of a response before conditions and ranges apply, as RFC 9110 uses the term.
///
/// @param path the path whose CIDs the response names
/// @param type returns the media type, for which it may read the start of the content
/// @param disposition the value of `Content-Disposition`, or an empty string
/// @param length -1 for a generated body, which has no ranges
record Representation(
    Kind kind,
    DagPath path,
    String etag,
    @Nullable Instant modified,
    Supplier<String> type,
    String disposition,
    long length,
    Body body) {

  enum Kind {
    /// The owner's file, whose type is a guess.
    FILE,
    /// A block or an archive, in the format that the reader has asked for.
    DATA,
    /// An HTML page of the gateway's own, which can change between releases.
    PAGE
  }

  /// Writes the content. It can be called again.
  interface Body {
    /// Writes a range.
    ///
    /// @param to exclusive. A generated body ignores both offsets
    void write(OutputStream out, long from, long to) throws IOException;
  }
}
