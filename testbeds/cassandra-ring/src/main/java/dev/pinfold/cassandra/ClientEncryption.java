package dev.pinfold.cassandra;

/// The TLS mode between clients and nodes.
public enum ClientEncryption {
  /// Connections are not encrypted.
  NONE,
  /// Nodes show a certificate.
  SERVER,
  /// Nodes and clients show a certificate.
  MUTUAL
}
