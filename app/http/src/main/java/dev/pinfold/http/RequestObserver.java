package dev.pinfold.http;

/// Is notified of each completed request, for metrics and the access log.
@FunctionalInterface
public interface RequestObserver {

  /// Called once per request, on its thread. Exceptions are logged and not propagated.
  void handled(Handled request);
}
