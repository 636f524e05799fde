package dev.pinfold.fleet.kubo;

/// An error that the daemon returns to its client.
final class KuboError extends RuntimeException {
  private static final long serialVersionUID = 1L;

  KuboError(String message) {
    super(message, null, false, false);
  }
}
