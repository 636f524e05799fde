package dev.pinfold.http.admin;

import java.util.List;

/// Reports whether the server is ready for requests.
@FunctionalInterface
public interface Readiness {

  /// Returns the reasons why it is not ready. Empty if it is ready.
  List<String> reasons();
}
