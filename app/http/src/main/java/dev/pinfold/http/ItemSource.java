package dev.pinfold.http;

/// Produces the items of a streamed response. An exception before the first item becomes a regular
/// error response, and a later one is reported in the trailer.
@FunctionalInterface
public interface ItemSource {

  /// Passes each item to `sink`. Returning ends the stream successfully.
  void produce(ItemSink sink);
}
