package dev.pinfold.pins.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.base.access.TokenLimits;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.hosts.Enrollments;
import dev.pinfold.pins.records.RecordIndex;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Manages the tokens of owners and of admin API users. Only hashes are stored. A revocation
/// reaches other servers within ten seconds.
///
/// Thread-safe.
public final class Tokens {

  /// The start of every token that Pinfold generates.
  public static final String PREFIX = "pf_";

  /// The lifetime of a join token that is declared, or issued without one.
  public static final Duration JOIN_LIFETIME = Duration.ofHours(24);

  private static final String JOIN = "join";
  private static final String DECLARED_JOIN_KEY = "join-token ";
  private static final int LABEL_MAX = 255;
  private static final int SECRET_BYTES = 32;
  private static final Pattern SECRET = Pattern.compile(PREFIX + "[A-Za-z0-9_-]{43}");

  /// The fewest digits of its hash that identify a token.
  private static final int ID_MIN = 6;

  /// More tokens than are likely to share [#ID_MIN] digits.
  private static final int SAME_PREFIX_MAX = 64;

  /// The stored form of a [Token]. The id is the hash.
  ///
  /// @param tags the tags that a join token gives to peers
  private record Stored(
      @Nullable String owner,
      String label,
      Instant created,
      @Nullable String right,
      @Nullable Instant expires,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> tags) {

    static Stored of(Token token, Map<String, String> tags) {
      return new Stored(
          token.owner(), token.label(), token.created(), token.right(), token.expires(), tags);
    }

    Token token(String hash) {
      return new Token(hash, owner, label, right, created, expiry(right, created, expires));
    }
  }

  /// The lifetime of a join token in the configuration.
  private record Declared(Instant expires) {}

  private static final RecordTable<Stored> TOKENS = RecordTable.of(RecordKind.TOKENS, Stored.class);
  private static final RecordIndex<Stored> BY_OWNER =
      new RecordIndex<>(TOKENS, stored -> List.of(term(stored.owner())));
  static final RecordIndex<?> INDEX = BY_OWNER;
  private static final RecordTable<Declared> DECLARED =
      RecordTable.of(RecordKind.SERVER, Declared.class);

  private final Owners owners;
  private final Registry registry;
  private final Clock clock;
  private final SecureRandom random;
  private final ReadCache cache;
  private final Enrollments enrollments;

  /// The hash of the token in `admin.token-file`, which is not stored.
  private volatile @Nullable String configured;

  Tokens(Owners owners, Registry registry, ReadCache cache, Clock clock, SecureRandom random) {
    this.cache = cache;
    this.enrollments = new Enrollments(registry, Peers.PEERS_MAX);
    this.owners = owners;
    this.registry = registry;
    this.clock = clock;
    this.random = random;
  }

  // ---- issuing

  /// A new token: the only time that its text is seen.
  public record Issued(String text, Token token) {}

  /// Issues a token of an owner.
  ///
  /// @param right the word for what may be done with it; null for all that the owner may do
  /// @param expires null for never
  /// @throws ProblemException `owner_not_found`, `owner_leaving`, `invalid_label`
  public Issued issue(
      String owner, String label, @Nullable String right, @Nullable Instant expires) {
    owners.require(owner).checkStays();
    if (label.length() > LABEL_MAX) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_LABEL,
              "a label must not exceed 255 characters"));
    }
    return issued(owner, label, right, expires);
  }

  /// Issues a token of the server's own API.
  ///
  /// @param name who uses it, as events will say; there may be several tokens of one name
  /// @param right the word for what may be done with it
  /// @param expires null for never, or for [#JOIN_LIFETIME] if it is a join token
  /// @throws ProblemException `invalid_label`
  public Issued issueForServer(String name, String right, @Nullable Instant expires) {
    return issueForServer(name, right, expires, Map.of());
  }

  /// Issues a token of the admin API.
  ///
  /// @param tags the tags of the peers that a join token enrolls
  public Issued issueForServer(
      String name, String right, @Nullable Instant expires, Map<String, String> tags) {
    if (!Owners.NAME.matcher(name).matches()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_LABEL,
                  "a name must consist of 1 to 64 letters, digits, '.', '_', '-' or '@'")
              .with("found", name));
    }
    String text = newSecret(random);
    Instant now = clock.instant();
    Token token = new Token(hash(text), null, name, right, now, expiry(right, now, expires));
    TOKENS.put(registry, token.hash(), indexed(token, tags));
    return new Issued(text, token);
  }

  /// Every join token expires, including those that release 1.0.0 has stored without an expiry.
  private static @Nullable Instant expiry(
      @Nullable String right, Instant created, @Nullable Instant expires) {
    return expires == null && JOIN.equals(TokenLimits.permission(right))
        ? created.plus(JOIN_LIFETIME)
        : expires;
  }

  /// Starts the lifetime of the join token in the configuration, unless a server has already done
  /// so. The record is never removed, so that a restart cannot renew the token.
  public void declareJoinToken(String text) {
    String key = DECLARED_JOIN_KEY + hash(text);
    if (!DECLARED.contains(registry, key)) {
      DECLARED.putIfAbsent(registry, key, new Declared(clock.instant().plus(JOIN_LIFETIME)));
    }
  }

  /// Returns whether the token with this hash is stored, or is declared and has not expired.
  public boolean isStoredOrDeclared(String hash) {
    Declared declared = DECLARED.get(registry, DECLARED_JOIN_KEY + hash);
    return (declared != null && declared.expires().isAfter(clock.instant()))
        || stored(hash) != null;
  }

  /// Returns the tags that the join token with this hash gives to peers.
  public Map<String, String> joinTags(String hash) {
    return TOKENS.getOrDefault(registry, hash).tags();
  }

  /// Issues a token that can do only one peer's work. The peer need not exist yet, and may have
  /// other tokens.
  ///
  /// @param expires null for never
  /// @throws ProblemException `invalid_peer`
  public Issued issueForPeer(String peer, @Nullable Instant expires) {
    Peers.requireId(peer);
    String text = newSecret(random);
    enrollments.add(peer, hash(text));
    return new Issued(text, store(text, null, peer, Token.PEER, expires));
  }

  /// Stores the first token and the tags of a new peer. The peer chooses the secret, so that it can
  /// repeat the call if the response is lost.
  ///
  /// @param text a secret from [#newSecret]
  /// @return the token, or null if an earlier call has stored it
  /// @throws ProblemException `peer_enrolled` if the peer is registered or has another token;
  ///   `invalid_peer`, `invalid_token`, `too_many_peers`
  public @Nullable Token enroll(String peer, String text, Map<String, String> tags) {
    Peers.requireId(peer);
    String hash = hash(text);
    Token existing = stored(hash);
    if (!SECRET.matcher(text).matches() || (existing != null && !peer.equals(existing.peer()))) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_TOKEN,
              "a peer's token must be new, and consist of pf_ and 43 random base64url characters"));
    }
    if (existing != null) {
      return null;
    }
    enrollments.claim(peer, hash, tags);
    Token token = new Token(hash, null, peer, Token.PEER, clock.instant(), null);
    TOKENS.putIfAbsent(registry, hash, indexed(token, Map.of()));
    // A revocation removes the claim first, so a concurrent call cannot restore a revoked token.
    if (!enrollments.has(peer, hash)) {
      remove(token);
      throw Enrollments.taken(peer);
    }
    return token;
  }

  /// Generates the text of a token.
  public static String newSecret(SecureRandom random) {
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
  }

  private Issued issued(
      @Nullable String owner, String label, @Nullable String right, @Nullable Instant expires) {
    String text = newSecret(random);
    return new Issued(text, store(text, owner, label, right, expires));
  }

  private Token store(
      String text,
      @Nullable String owner,
      String label,
      @Nullable String right,
      @Nullable Instant expires) {
    Token token = new Token(hash(text), owner, label, right, clock.instant(), expires);
    TOKENS.put(registry, token.hash(), indexed(token, Map.of()));
    return token;
  }

  /// Adds a token to the index, and returns the record to store.
  private Stored indexed(Token token, Map<String, String> tags) {
    Stored stored = Stored.of(token, tags);
    BY_OWNER.add(registry, token.hash(), stored);
    return stored;
  }

  private static String term(@Nullable String owner) {
    return owner == null ? "server" : "owner/" + owner;
  }

  // ---- looking

  /// The token, or null if it does not hold: it is unknown or has expired, or its owner is gone or
  /// going.
  ///
  /// A look-up by hash does not tell an attacker how much of a guess was right.
  public @Nullable Token authenticate(String text) {
    return holding(hash(text));
  }

  /// The token with this SHA-256, in hexadecimal digits; null if it does not hold.
  public @Nullable Token holding(String hash) {
    Token token = cache.get(subject(hash), Token.class, _ -> subject(hash), () -> stored(hash));
    if (token == null) {
      return null;
    }
    Instant expires = token.expires();
    if (expires != null && !expires.isAfter(clock.instant())) {
      return null;
    }
    String name = token.owner();
    if (name == null) {
      return token;
    }
    Owner owner = owners.find(name);
    return owner == null || owner.leaving() ? null : token;
  }

  /// Sets the operator's token from the configuration. Links and upload URLs that were created with
  /// an earlier one stop working.
  public void configure(@Nullable String text) {
    configured = text == null ? null : hash(text);
  }

  /// Returns the hash of the operator's token from the configuration, or null without one.
  public @Nullable String configuredHash() {
    return configured;
  }

  /// Returns the expiry of a credential that a token creates: `wanted`, unless the token expires
  /// earlier.
  ///
  /// @param hash the token's hash; null for credentials that are not stored
  public Instant limitExpiry(@Nullable String hash, Instant wanted) {
    Token token = hash == null ? null : stored(hash);
    Instant latest = token == null ? null : token.expires();
    return latest != null && latest.isBefore(wanted) ? latest : wanted;
  }

  private static String subject(String hash) {
    return "token-" + hash;
  }

  private @Nullable Token stored(String hash) {
    Stored stored = TOKENS.get(registry, hash);
    return stored == null ? null : stored.token(hash);
  }

  /// Tokens of an owner.
  public List<Token> of(String owner) {
    return ownedBy(owner);
  }

  /// Tokens of the server's own API.
  public List<Token> ofServer() {
    return ownedBy(null);
  }

  private List<Token> ownedBy(@Nullable String owner) {
    List<Token> found = new ArrayList<>();
    String after = "";
    while (true) {
      SortedMap<String, Stored> page =
          BY_OWNER.candidates(registry, List.of(term(owner)), after, Registry.PAGE);
      if (page.isEmpty()) {
        return found;
      }
      page.forEach((hash, stored) -> {
        if (Objects.equals(owner, stored.owner())) {
          found.add(stored.token(hash));
        }
      });
      after = page.lastKey();
    }
  }

  /// Returns the matching tokens, including expired ones.
  public List<Token> all(Predicate<Token> wanted) {
    List<Token> all = new ArrayList<>();
    TOKENS.forEach(
        registry,
        (hash, stored) -> {
          Token token = stored.token(hash);
          if (wanted.test(token)) {
            all.add(token);
          }
        });
    return all;
  }

  // ---- taking back

  /// Revokes a token.
  ///
  /// @param id the token's hash or a prefix of it
  /// @throws ProblemException `token_not_found`, `token_ambiguous`
  public Token revoke(String id) {
    Token token = require(id, null);
    remove(token);
    return token;
  }

  /// Returns a stored token, even if it has expired.
  ///
  /// @param id the token's hash or a prefix of it
  /// @param owner the owner that the token must belong to; null for any token
  /// @throws ProblemException `token_not_found`, `token_ambiguous`
  public Token require(String id, @Nullable String owner) {
    List<Token> found =
        withPrefix(id).stream()
            .filter(token -> owner == null || owner.equals(token.owner()))
            .toList();
    if (found.size() > 1) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.TOKEN_AMBIGUOUS,
              "several token ids start with this prefix; give more digits"));
    }
    if (found.isEmpty()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.TOKEN_NOT_FOUND,
                  "no token id starts with this prefix, or the prefix is shorter than 6 digits")
              .with("token", id));
    }
    return found.getFirst();
  }

  private List<Token> withPrefix(String prefix) {
    if (prefix.length() < ID_MIN) {
      return List.of();
    }
    Token exact = stored(prefix);
    if (exact != null) {
      return List.of(exact);
    }
    return TOKENS.list(registry, prefix, "", SAME_PREFIX_MAX).entrySet().stream()
        .map(entry -> entry.getValue().token(entry.getKey()))
        .toList();
  }

  /// Takes back all tokens of an owner.
  void removeAll(String owner) {
    // A revocation relies on no derived record.
    all(token -> owner.equals(token.owner())).forEach(this::remove);
    RecordKind.TOKEN_CREATORS.remove(registry, owner);
  }

  private void remove(Token token) {
    String peer = token.peer();
    if (peer != null) {
      enrollments.remove(peer, token.hash());
    }
    BY_OWNER.remove(registry, token.hash(), Stored.of(token, Map.of()));
    cache.changed(List.of(subject(token.hash())));
  }

  static String hash(String text) {
    return HexFormat.of().formatHex(Sha256.of(text));
  }
}
