package dev.pinfold.http.admin.owners;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.peers.PeersResource;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.auth.Right;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Token;
import dev.pinfold.pins.service.Tokens;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Serves the routes for owner tokens and admin API tokens. A token's secret is shown only when it
/// is created.
public final class TokensResource {

  private static final int LABEL_CHARS_MAX = 255;
  private static final List<Right> OF_OWNERS = List.of(Right.READ, Right.PIN);
  private static final List<Right> OF_SERVER =
      List.of(Right.READ, Right.PIN, Right.ADMINISTER, Right.PEER, Right.JOIN);
  private static final Pattern ID = Pattern.compile("[0-9a-f]{6,64}");

  private final Owners owners;
  private final Tokens tokens;
  private final Clock clock;
  private final Audit audit;

  public TokensResource(Owners owners, Clock clock, Audit audit) {
    this.owners = owners;
    this.tokens = owners.tokens();
    this.clock = clock;
    this.audit = audit;
  }

  public void issue(Exchange exchange) {
    Owner owner = owners.require(exchange.path("name"));
    Members body = Members.optionalBody(exchange.bytes());
    body.only("label", "right", "expires_at", "expires_in");
    String label = body.text("label", "", LABEL_CHARS_MAX);
    String right = body.has("right") ? right(body, OF_OWNERS) : null;
    issued(
        exchange,
        tokens.issue(owner.name(), label, right, body.end("expires_at", "expires_in", clock)));
  }

  public void issueForServer(Exchange exchange) {
    Members body = Members.body(exchange);
    body.only("label", "right", "expires_at", "expires_in");
    String label = body.required("label", LABEL_CHARS_MAX);
    String right = right(body, OF_SERVER);
    Instant expires = body.end("expires_at", "expires_in", clock);
    issued(
        exchange,
        right.equals(Token.PEER)
            ? tokens.issueForPeer(label, expires)
            : tokens.issueForServer(label, right, expires));
  }

  /// Stores the token that a new peer has generated.
  public void enroll(Exchange exchange) {
    Parameters.of(exchange);
    Members body = Members.body(exchange);
    Token token =
        tokens.enroll(PeersResource.id(exchange), body.required("token", LABEL_CHARS_MAX));
    if (token != null) {
      audit.note(exchange, AuditEvent.Kind.TOKEN_CREATED, null, named(token));
    }
    exchange.empty(204);
  }

  private static String right(Members body, List<Right> allowed) {
    String word = body.required("right", LABEL_CHARS_MAX);
    if (Right.of(word).filter(allowed::contains).isEmpty()) {
      List<String> words = allowed.stream().map(Right::word).toList();
      throw Members.invalid("$.right", word, String.join(", ", words));
    }
    return word;
  }

  private void issued(Exchange exchange, Tokens.Issued made) {
    audit.note(exchange, AuditEvent.Kind.TOKEN_CREATED, made.token().owner(), named(made.token()));
    exchange.setHeader("Cache-Control", "no-store");
    exchange.answer(
        201,
        "application/json",
        Json.document(
            json ->
                print(made.token(), json.beginObject().text("token", made.text())).endObject()));
  }

  public void list(Exchange exchange) {
    Parameters.of(exchange);
    Owner owner = owners.require(exchange.path("name"));
    list(exchange, tokens.of(owner.name()));
  }

  public void listOfServer(Exchange exchange) {
    Parameters.of(exchange);
    list(exchange, tokens.ofServer());
  }

  private static void list(Exchange exchange, List<Token> found) {
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().beginArray("tokens");
              for (Token token : found) {
                print(token, json.beginObject()).endObject();
              }
              json.endArray().endObject();
            }));
  }

  public void revoke(Exchange exchange) {
    Parameters.of(exchange);
    String id = exchange.path("id");
    if (!ID.matcher(id).matches()) {
      throw Parameters.invalid("id", id, "6 to 64 lower-case hexadecimal digits");
    }
    Token revoked = tokens.revoke(id);
    audit.note(exchange, AuditEvent.Kind.TOKEN_REVOKED, revoked.owner(), named(revoked));
    exchange.empty(204);
  }

  /// Describes a token by its ID, label and permission.
  private static String named(Token token) {
    return Stream.of(token.id(), token.label(), token.right())
        .filter(word -> word != null && !word.isEmpty())
        .collect(Collectors.joining(" "));
  }

  private static JsonWriter print(Token token, JsonWriter json) {
    Instant expires = token.expires();
    return json.text("id", token.id())
        .text("owner", token.owner())
        .text("label", token.label())
        .text("right", token.right() == null ? Right.PIN.word() : token.right())
        .text("created", Rfc3339.format(token.created()))
        .text("expires_at", expires == null ? null : Rfc3339.format(expires));
  }
}
