package dev.pinfold.http.admin.support;

import dev.pinfold.http.Exchange;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.AuditLog;
import org.jspecify.annotations.Nullable;

/// Writes audit events for the caller of a request.
public record Audit(AuditLog log) {

  /// Records an audit event for the request's caller.
  ///
  /// @param owner the affected owner; null if no owner is affected
  /// @param details a description of the change, without secrets
  public void note(
      Exchange exchange, AuditEvent.Kind kind, @Nullable String owner, String details) {
    note(exchange, kind.word(), owner, details);
  }

  /// Writes an event of a kind that `EventsResource` lists in addition to [AuditEvent.Kind].
  public void note(Exchange exchange, String kind, @Nullable String owner, String details) {
    log.add(kind, exchange.principal().owner(), exchange.requestId(), owner, details);
  }
}
