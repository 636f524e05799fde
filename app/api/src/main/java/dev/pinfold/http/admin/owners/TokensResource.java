package dev.pinfold.http.admin.owners;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.peers.PeersResource;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Token;
import dev.pinfold.pins.service.Tokens;
import dev.pinfold.pins.tokens.DerivedTokens;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
  private final DerivedTokens derived;
  private final Clock clock;
  private final Audit audit;

  public TokensResource(Services services, Audit audit) {
    this.owners = services.owners();
    this.tokens = owners.tokens();
    this.derived = new DerivedTokens(tokens, services.registry());
    this.clock = services.clock();
    this.audit = audit;
  }

  public void issue(Exchange exchange) {
    Owner owner = Scope.of(exchange, owners).owner(exchange.path("name"));
    Members body = Members.optionalBody(exchange.bytes());
    body.only("label", "right", "expires_at", "expires_in");
    String label = body.text("label", "", LABEL_CHARS_MAX);
    String right = body.has("right") ? right(body, OF_OWNERS) : null;
    Instant expires = body.end("expires_at", "expires_in", clock);
    Principal caller = exchange.principal();
    if (!caller.confined()) {
      issued(exchange, tokens.issue(owner.name(), label, right, expires), null);
      return;
    }
    owner.checkMayWrite();
    Right own = caller.right() == Right.READ ? Right.READ : Right.PIN;
    Right asked = right == null ? own : Right.of(right).orElseThrow();
    if (asked.compareTo(own) > 0) {
      throw needsPin("A token cannot create a token with a higher permission than its own.");
    }
    Token creator = tokens.require(Objects.requireNonNull(caller.tokenHash()), owner.name());
    issued(exchange, derived.issue(creator, label, asked.word(), expires), creator.hash());
  }

  private static FailureException needsPin(String message) {
    return Failure.of(403, ErrorCodes.RIGHT_MISSING, message)
        .with("needed", Right.PIN.word())
        .with("given", Right.READ.word())
        .raise();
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
            : tokens.issueForServer(label, right, expires),
        null);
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

  private void issued(Exchange exchange, Tokens.Issued made, @Nullable String creator) {
    audit.note(
        exchange,
        AuditEvent.Kind.TOKEN_CREATED,
        made.token().owner(),
        named(made.token()) + (creator == null ? "" : ", created by " + id(creator)));
    exchange.setHeader("Cache-Control", "no-store");
    exchange.answer(
        201,
        "application/json",
        Json.document(
            json ->
                print(made.token(), creator, json.beginObject().text("token", made.text()))
                    .endObject()));
  }

  public void list(Exchange exchange) {
    Parameters.of(exchange);
    Owner owner = Scope.of(exchange, owners).owner(exchange.path("name"));
    // This scans the tokens of all owners.
    exchange.takeTurn();
    list(exchange, tokens.of(owner.name()), derived.creators(owner.name()));
  }

  public void listOfServer(Exchange exchange) {
    Parameters.of(exchange);
    list(exchange, tokens.ofServer(), Map.of());
  }

  private static void list(Exchange exchange, List<Token> found, Map<String, String> creators) {
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().beginArray("tokens");
              for (Token token : found) {
                print(token, creators.get(token.hash()), json.beginObject()).endObject();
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
    Principal caller = exchange.principal();
    String own = caller.confined() ? Objects.requireNonNull(caller.tokenHash()) : null;
    Token token = tokens.require(id, own == null ? null : caller.owner());
    if (own != null && caller.right() == Right.READ && !derived.descendsFrom(token, own)) {
      throw needsPin("A read-only token can revoke only itself and the tokens created with it.");
    }
    for (Token revoked : derived.revoke(token, own)) {
      audit.note(exchange, AuditEvent.Kind.TOKEN_REVOKED, revoked.owner(), named(revoked));
    }
    exchange.empty(204);
  }

  /// Returns the ID of the token with this hash, as [Token#id] does.
  public static @Nullable String id(@Nullable String hash) {
    return hash == null ? null : hash.substring(0, 12);
  }

  /// Describes a token by its ID, label and permission.
  private static String named(Token token) {
    return Stream.of(token.id(), token.label(), token.right())
        .filter(word -> word != null && !word.isEmpty())
        .collect(Collectors.joining(" "));
  }

  private static JsonWriter print(Token token, @Nullable String creator, JsonWriter json) {
    Instant expires = token.expires();
    return json.text("id", token.id())
        .text("owner", token.owner())
        .text("label", token.label())
        .text("right", token.right() == null ? Right.PIN.word() : token.right())
        .text("created", Rfc3339.format(token.created()))
        .text("created_by", id(creator))
        .text("expires_at", expires == null ? null : Rfc3339.format(expires));
  }
}
