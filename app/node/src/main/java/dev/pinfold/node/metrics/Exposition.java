package dev.pinfold.node.metrics;

/// The result of one scrape, in the requested exposition format.
public final class Exposition {

  private final String contentType;
  private final byte[] bytes;

  Exposition(String contentType, byte[] bytes) {
    this.contentType = contentType;
    this.bytes = bytes.clone();
  }

  /// Returns the value of the `Content-Type` header.
  public String contentType() {
    return contentType;
  }

  /// Returns a copy of the body.
  public byte[] bytes() {
    return bytes.clone();
  }
}
