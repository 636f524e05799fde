package dev.pinfold.pins.tokens;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.service.Token;
import dev.pinfold.pins.service.Tokens;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Manages the tokens that an owner creates with another token. A derived token expires no later
/// than its creator and is revoked with it, so revoking a leaked token ends all access through it.
///
/// One record per owner maps the hash of each derived token to the hash of its creator.
///
/// Thread-safe.
public final class DerivedTokens {

  /// The maximum number of valid derived tokens of one owner.
  public static final int PER_OWNER_MAX = 100;

  private record Creators(SortedMap<String, String> creators) {}

  private static final RecordTable<Creators> CREATORS =
      RecordTable.of(RecordKind.TOKEN_CREATORS, Creators.class);

  private final Tokens tokens;
  private final Registry registry;

  public DerivedTokens(Tokens tokens, Registry registry) {
    this.tokens = tokens;
    this.registry = registry;
  }

  /// Creates a token for the owner of `creator`. The caller checks the permission.
  ///
  /// @param expires null to expire with the creator
  /// @throws ProblemException `token_outlasts_creator`, `too_many_tokens`, `token_not_found` if the
  ///   creator has been revoked
  public Tokens.Issued issue(Token creator, String label, String right, @Nullable Instant expires) {
    String owner = Objects.requireNonNull(creator.owner());
    Instant end = expiry(creator, expires);
    requireRoom(prune(owner));
    Tokens.Issued issued = tokens.issue(owner, label, right, end);
    String hash = issued.token().hash();
    try {
      update(
          owner,
          creators -> {
            requireRoom(creators);
            creators.put(hash, creator.hash());
          });
      // A concurrent revocation either finds the new entry or has already removed the creator.
      if (!exists(creator.hash())) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.TOKEN_NOT_FOUND,
                "the token that creates this one has been revoked"));
      }
    } catch (ProblemException e) {
      remove(hash);
      throw e;
    }
    return issued;
  }

  /// Returns the expiry of a token that `creator` creates.
  ///
  /// @param expires null to expire with the creator
  /// @throws ProblemException `token_outlasts_creator`
  public static @Nullable Instant expiry(Token creator, @Nullable Instant expires) {
    Instant latest = creator.expires();
    if (expires != null && latest != null && expires.toEpochMilli() > latest.toEpochMilli()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.TOKEN_OUTLASTS_CREATOR,
                  "a token cannot expire later than the token that creates it")
              .with("latest", latest.toString()));
    }
    return expires == null ? latest : expires;
  }

  private static void requireRoom(Map<String, String> creators) {
    if (creators.size() >= PER_OWNER_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.TOO_MANY_TOKENS,
                  "the owner has created too many tokens; revoke unused ones")
              .with("allowed", PER_OWNER_MAX));
    }
  }

  /// Deletes an owner's expired derived tokens if the limit is reached, and returns the others.
  private Map<String, String> prune(String owner) {
    Map<String, String> creators = creators(owner);
    if (creators.size() < PER_OWNER_MAX) {
      return creators;
    }
    List<String> invalid =
        creators.keySet().stream().filter(hash -> tokens.holding(hash) == null).toList();
    if (!invalid.isEmpty()) {
      invalid.forEach(this::remove);
      update(owner, current -> invalid.forEach(hash -> unlink(current, hash)));
    }
    return creators(owner);
  }

  /// Returns the hash of each derived token of an owner, with the hash of its creator.
  public Map<String, String> creators(String owner) {
    return CREATORS.getOrDefault(registry, owner).creators();
  }

  /// Returns whether `token` is the token with the hash `ancestor`, or derived from it.
  public boolean descendsFrom(Token token, String ancestor) {
    return family(creators(Objects.requireNonNull(token.owner())), ancestor, null)
        .contains(token.hash());
  }

  /// Revokes a token and all tokens that are derived from it, directly or indirectly.
  ///
  /// @param caller the hash of a derived token that stays valid with its own descendants, so that a
  ///   new token can revoke the one that it replaces; may be null
  /// @return the revoked tokens
  public List<Token> revoke(Token token, @Nullable String caller) {
    String owner = token.owner();
    if (owner == null) {
      return List.of(tokens.revoke(token.hash()));
    }
    List<Token> revoked = new ArrayList<>();
    Set<String> done = new HashSet<>();
    while (true) {
      // Descendants come first, so that an interrupted revocation can be repeated. The next round
      // finds any token that was created meanwhile.
      List<String> family = family(creators(owner), token.hash(), caller);
      if (done.containsAll(family)) {
        break;
      }
      for (String hash : family.reversed()) {
        Token removed = done.add(hash) ? remove(hash) : null;
        if (removed != null) {
          revoked.add(removed);
        }
      }
    }
    update(owner, creators -> done.forEach(hash -> unlink(creators, hash)));
    return List.copyOf(revoked);
  }

  /// Returns `root` and its descendants, each after its creator, without the subtree of `spared`.
  private static List<String> family(
      Map<String, String> creators, String root, @Nullable String spared) {
    List<String> family = new ArrayList<>(List.of(root));
    for (int i = 0; i < family.size(); i++) {
      String parent = family.get(i);
      creators.forEach((hash, creator) -> {
        if (creator.equals(parent) && !hash.equals(spared)) {
          family.add(hash);
        }
      });
    }
    return family;
  }

  /// Removes a token's entry, and assigns its remaining children to its own creator.
  private static void unlink(Map<String, String> creators, String hash) {
    String parent = creators.remove(hash);
    if (parent != null) {
      creators.replaceAll((_, creator) -> creator.equals(hash) ? parent : creator);
    }
  }

  private boolean exists(String hash) {
    return RecordKind.TOKENS.get(registry, hash) != null;
  }

  /// Revokes one token, and returns null if it was already revoked.
  private @Nullable Token remove(String hash) {
    try {
      return tokens.revoke(hash);
    } catch (ProblemException e) {
      if (e.problem().code().equals(ErrorCodes.TOKEN_NOT_FOUND)) {
        return null;
      }
      throw e;
    }
  }

  private void update(String owner, Consumer<Map<String, String>> change) {
    CREATORS.edit(
        registry,
        owner,
        old -> {
          SortedMap<String, String> creators = new TreeMap<>(old.creators());
          change.accept(creators);
          return new Creators(creators);
        });
  }
}
