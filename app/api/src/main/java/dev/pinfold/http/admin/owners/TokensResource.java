package dev.pinfold.http.admin.owners;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.access.TokenLimits;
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
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.PeerWork;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Token;
import dev.pinfold.pins.service.Tokens;
import dev.pinfold.pins.tokens.DerivedTokens;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves the routes for owner tokens and admin API tokens. A token's secret is shown only when it
/// is created.
public final class TokensResource {

  private static final int LABEL_CHARS_MAX = 255;
  private static final int LIMIT_ENTRIES_MAX = 32;
  private static final int LIMIT_CHARS_MAX = 64;
  private static final List<Right> OF_OWNERS = List.of(Right.READ, Right.PIN);
  private static final List<Right> OF_SERVER =
      List.of(Right.READ, Right.PIN, Right.ADMINISTER, Right.PEER, Right.JOIN);
  private static final Pattern ID = Pattern.compile("[0-9a-f]{6,64}");

  private final Owners owners;
  private final PinService pins;
  private final PeerWork work;
  private final Tokens tokens;
  private final DerivedTokens derived;
  private final Clock clock;
  private final Audit audit;

  public TokensResource(Services services, Audit audit) {
    this.owners = services.owners();
    this.pins = services.pins();
    this.work = services.work();
    this.tokens = owners.tokens();
    this.derived = new DerivedTokens(tokens, services.registry());
    this.clock = services.clock();
    this.audit = audit;
  }

  public void issue(Exchange exchange) {
    Owner owner = Scope.of(exchange, owners).owner(exchange.path("name"));
    Members body = Members.optionalBody(exchange.bytes());
    body.only("label", "right", "expires_at", "expires_in", "networks", "classes");
    String label = body.text("label", "", LABEL_CHARS_MAX);
    String right = body.has("right") ? right(body, OF_OWNERS) : null;
    Instant expires = body.end("expires_at", "expires_in", clock);
    Principal caller = exchange.principal();
    TokenLimits limits = limits(body);
    if (caller.confined()) {
      requireWithin(caller, limits);
    }
    limits.classes().forEach(name -> pins.checkClass(owner, name));
    if (!caller.confined()) {
      String stored =
          limits.equals(TokenLimits.NONE)
              ? right
              : Objects.requireNonNullElse(right, Right.PIN.word()) + limits.suffix();
      issued(exchange, tokens.issue(owner.name(), label, stored, expires), null);
      return;
    }
    owner.checkMayWrite();
    Right own = caller.right() == Right.READ ? Right.READ : Right.PIN;
    Right asked = right == null ? own : Right.of(right).orElseThrow();
    if (asked.compareTo(own) > 0) {
      throw needsPin("A token cannot create a token with a higher permission than its own.");
    }
    Token creator = tokens.require(Objects.requireNonNull(caller.tokenHash()), owner.name());
    String stored = asked.word() + limits.inherit(caller.limits()).suffix();
    issued(exchange, derived.issue(creator, label, stored, expires), creator.hash());
  }

  private static void requireWithin(Principal caller, TokenLimits limits) {
    if (caller.limits().excludesAnyOf(limits)) {
      throw Failure.of(
              403,
              ErrorCodes.RIGHT_MISSING,
              "A token cannot create a token for a network or storage class that it may not use.")
          .raise();
    }
  }

  private static TokenLimits limits(Members body) {
    return new TokenLimits(
        limit(
            body,
            "networks",
            TokenLimits::isNetwork,
            "an IP address or a range such as 10.1.0.0/16"),
        limit(body, "classes", name -> !name.isEmpty(), "the name of a storage class"));
  }

  /// Rejects an empty list, because its sender may expect that it allows nothing.
  private static List<String> limit(
      Members body, String field, Predicate<String> valid, String allowed) {
    if (!body.has(field)) {
      return List.of();
    }
    List<JsonValue> values = body.object().required(field).asElements();
    if (values.isEmpty() || values.size() > LIMIT_ENTRIES_MAX) {
      throw Members.invalid(
          "$." + field, values.size() + " elements", "1 to " + LIMIT_ENTRIES_MAX + " elements");
    }
    for (JsonValue value : values) {
      if (!valid.test(Members.bounded(value, LIMIT_CHARS_MAX))) {
        throw Members.invalid(value.place(), value.asText(), allowed);
      }
    }
    return values.stream().map(JsonValue::asText).distinct().toList();
  }

  private static FailureException needsPin(String message) {
    return Failure.of(403, ErrorCodes.RIGHT_MISSING, message)
        .with("needed", Right.PIN.word())
        .with("given", Right.READ.word())
        .raise();
  }

  public void issueForServer(Exchange exchange) {
    Members body = Members.body(exchange);
    body.only("label", "right", "expires_at", "expires_in", "networks", "tags");
    String label = body.required("label", LABEL_CHARS_MAX);
    String right = right(body, OF_SERVER);
    Instant expires = body.end("expires_at", "expires_in", clock);
    TokenLimits limits = limits(body);
    if (right.equals(Token.PEER) && body.has("networks")) {
      throw Members.invalid("$.right", right, "another permission for a token with networks");
    }
    Map<String, String> tags = PeersResource.tags(body);
    if (body.has("tags") && !right.equals(Token.PEER) && !right.equals(Right.JOIN.word())) {
      throw Members.invalid("$.right", right, "join or peer for a token with tags");
    }
    Principal caller = exchange.principal();
    String creator = caller.tokenHash();
    // Hosts use their tokens from other networks, and after the operator's token has expired.
    if (creator != null && !right.equals(Token.PEER) && !right.equals(Right.JOIN.word())) {
      requireWithin(caller, limits);
      limits = limits.inherit(caller.limits());
      expires = DerivedTokens.expiry(tokens.require(creator, null), expires);
    }

    Tokens.Issued made =
        right.equals(Token.PEER)
            ? tokens.issueForPeer(label, expires)
            : tokens.issueForServer(label, right + limits.suffix(), expires, tags);
    if (right.equals(Token.PEER) && body.has("tags")) {
      work.setTags(label, tags);
    }
    issued(exchange, made, null);
  }

  /// Returns the tags of a peer that the caller enrolls. Only an operator can choose them.
  private Map<String, String> grantedTags(Principal caller, Map<String, String> wanted) {
    if (caller.right() != Right.JOIN) {
      return wanted;
    }
    String hash = Objects.requireNonNull(caller.tokenHash());
    if (!tokens.isStoredOrDeclared(hash)) {
      throw Failure.of(
              403,
              ErrorCodes.JOIN_TOKEN_EXPIRED,
              "The join token has expired. Create one with \"pinfold token create --join\", or put"
                  + " a new secret into admin.join-token-file and reload the servers.")
          .raise();
    }

    Map<String, String> granted = tokens.joinTags(hash);
    if (!granted.entrySet().containsAll(wanted.entrySet())) {
      throw Failure.of(
              409,
              ErrorCodes.TAG_NOT_GRANTED,
              "The join token does not grant the agent's tags. Create one with \"pinfold token"
                  + " create --join"
                  + new TreeMap<>(wanted)
                      .entrySet().stream().map(tag -> " --tag " + tag).collect(Collectors.joining())
                  + "\", or start the agent without tags and run \"pinfold peer tag\".")
          .raise();
    }
    return granted;
  }

  /// Stores the token that a new peer has generated.
  public void enroll(Exchange exchange) {
    Parameters.of(exchange);
    Members body = Members.body(exchange);
    Token token =
        tokens.enroll(
            PeersResource.id(exchange),
            body.required("token", LABEL_CHARS_MAX),
            grantedTags(exchange.principal(), PeersResource.tags(body)));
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
        Json.document(json ->
            print(made.token(), creator, json.beginObject().text("token", made.text()))
                .endObject()));
  }

  public void list(Exchange exchange) {
    Parameters.of(exchange);
    Owner owner = Scope.of(exchange, owners).owner(exchange.path("name"));
    // Until their index is complete, this scans the tokens of all owners.
    exchange.takeTurn();
    list(exchange, tokens.of(owner.name()), derived.creators(owner.name()));
  }

  public void listOfServer(Exchange exchange) {
    Parameters.of(exchange);
    list(exchange, tokens.ofServer(), Map.of());
  }

  private void list(Exchange exchange, List<Token> found, Map<String, String> creators) {
    exchange.json(
        Json.document(json -> {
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
    if (own != null
        && !caller.limits().equals(TokenLimits.NONE)
        && !derived.descendsFrom(token, own)) {
      throw Failure.of(
              403,
              ErrorCodes.RIGHT_MISSING,
              "A limited token can revoke only itself and the tokens created with it.")
          .raise();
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

  private JsonWriter print(Token token, @Nullable String creator, JsonWriter json) {
    Instant expires = token.expires();
    TokenLimits limits = TokenLimits.of(token.right());
    if (Right.JOIN.word().equals(TokenLimits.permission(token.right()))) {
      json.texts("tags", tokens.joinTags(token.hash()));
    }
    return json.text("id", token.id())
        .text("owner", token.owner())
        .text("label", token.label())
        .text(
            "right",
            Objects.requireNonNullElse(TokenLimits.permission(token.right()), Right.PIN.word()))
        .texts("networks", limits.networks())
        .texts("classes", limits.classes())
        .text("created", Rfc3339.format(token.created()))
        .text("created_by", id(creator))
        .text("expires_at", expires == null ? null : Rfc3339.format(expires));
  }
}
