package dev.pinfold.http;

/// The response to send for a stream without items.
public enum WhenEmpty {
  /// 204, as IPFS Cluster does.
  NO_CONTENT,
  /// 200 and an empty body.
  EMPTY_BODY
}
