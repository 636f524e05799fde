package dev.pinfold.pins.service;

import dev.pinfold.base.Interval;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Manages browser sessions. A session acts as the token that created it, lasts at most [#LENGTH],
/// and is valid on every server of the store.
///
/// All sessions of a token are stored in one record. It contains the hash of each session secret,
/// and the token's hash masked with each secret. Read access to the store therefore allows neither
/// using a session nor guessing the operator's token offline.
///
/// Thread-safe.
public final class Sessions {

  /// How long a session lasts.
  public static final Duration LENGTH = Duration.ofHours(12);

  /// Of one token; one more ends the oldest.
  static final int SESSIONS_MAX = 50;

  private static final Pattern SECRET =
      Pattern.compile("([0-9a-f]{12}|configured)\\.[0-9a-f]{128}");
  private static final Duration FORGET_EVERY = Duration.ofHours(1);
  private static final HexFormat HEX = HexFormat.of();

  /// @param hash the hash of the secret
  /// @param token the masked hash of the token
  private record Session(String hash, String token, Instant ends) {}

  /// @param sessions the sessions of one token, newest first
  private record Stored(List<Session> sessions) {}

  private static final RecordTable<Stored> TABLE =
      RecordTable.of(RecordKind.SESSIONS, Stored.class);

  private final Registry registry;
  private final Tokens tokens;
  private final Clock clock;
  private final SecureRandom random;
  private final Interval cleanups;

  Sessions(Registry registry, Tokens tokens, Clock clock, SecureRandom random) {
    this.registry = registry;
    this.tokens = tokens;
    this.clock = clock;
    this.random = random;
    this.cleanups = Interval.started(clock, FORGET_EVERY);
  }

  /// Begins a session.
  ///
  /// @param token the SHA-256 of a token that holds
  /// @return its secret, of which each half is too long to guess
  public String begin(byte[] token) {
    Token stored = tokens.holding(HEX.formatHex(token));
    String id = stored == null ? "configured" : stored.id();
    byte[] chance = new byte[64];
    random.nextBytes(chance);
    String secret = id + "." + HEX.formatHex(chance);
    Session session =
        new Session(
            Tokens.hash(secret), HEX.formatHex(mask(token, secret)), clock.instant().plus(LENGTH));
    update(id, others -> Stream.concat(Stream.of(session), others).limit(SESSIONS_MAX));
    return secret;
  }

  /// The SHA-256 of the token of a session; null if there is no such session.
  public byte @Nullable [] token(String secret) {
    Matcher parts = SECRET.matcher(secret);
    return open(parts.matches() ? TABLE.get(registry, parts.group(1)) : null)
        .filter(with(secret))
        .map(session -> mask(HEX.parseHex(session.token), secret))
        .findAny()
        .orElse(null);
  }

  /// Ends a session, if there is one.
  public void end(String secret) {
    Matcher parts = SECRET.matcher(secret);
    if (parts.matches()) {
      update(parts.group(1), all -> all.filter(with(secret).negate()));
    }
  }

  /// Removes records whose sessions have all ended: a step of [Housekeeping].
  public boolean forget() {
    if (cleanups.take()) {
      TABLE.forEach(
          registry,
          (id, record) -> {
            if (open(record).findAny().isEmpty()) {
              update(id, all -> all);
            }
          });
    }
    return false;
  }

  private static Predicate<Session> with(String secret) {
    String hash = Tokens.hash(secret);
    return session -> session.hash.equals(hash);
  }

  private Stream<Session> open(@Nullable Stored record) {
    return record == null
        ? Stream.empty()
        : record.sessions.stream().filter(session -> session.ends.isAfter(clock.instant()));
  }

  private void update(String id, UnaryOperator<Stream<Session>> change) {
    TABLE.edit(registry, id, old -> new Stored(change.apply(open(old)).toList()));
  }

  /// Masks a hash, or unmasks it.
  private static byte[] mask(byte[] hash, String secret) {
    byte[] masked = HEX.parseHex(Tokens.hash("mask " + secret));
    for (int i = 0; i < masked.length; i++) {
      masked[i] ^= hash[i];
    }
    return masked;
  }
}
