package dev.pinfold.http.uploads;

import dev.pinfold.base.access.TokenLimits;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.pins.records.Required;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Tokens;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The permission that a signed URL or a resumable upload has received from its creator.
///
/// @param owner the number of the owner of the pins
/// @param caller the creator's name, for rate limits and logs
/// @param confined whether the creator is the owner, and not an operator
/// @param token the hash of the creator's token; empty for credentials that are not stored
/// @param query see [UploadSettings#parse]
/// @param limits the limits of the creator's token
/// @param readable whether the uploader may read the content, which a signed URL does not permit
/// @param configuredToken the hash of the token in `admin.token-file`, if that is the creator
record UploadGrant(
    int owner,
    String caller,
    @Required boolean confined,
    @Required String token,
    String query,
    TokenLimits limits,
    boolean readable,
    @Nullable String configuredToken) {

  static UploadGrant of(
      Principal creator, Owner owner, String query, boolean readable, Tokens tokens) {
    String token = Objects.requireNonNullElse(creator.tokenHash(), "");
    return new UploadGrant(
        owner.number(),
        creator.owner(),
        creator.confined(),
        token,
        query,
        creator.limits(),
        readable,
        token.isEmpty() ? tokens.configuredHash() : null);
  }

  Principal principal() {
    return new Principal(caller, Right.PIN, confined, null, token.isEmpty() ? null : token, limits);
  }

  /// Returns the principal for whom links to the content are signed, or null for none.
  @Nullable Principal reader() {
    return readable ? principal() : null;
  }

  UploadSettings settings() {
    return UploadSettings.parse(query);
  }

  /// Returns the owner, or null once the token is invalid or the owner is being removed.
  @Nullable Owner findOwner(Owners owners) {
    if (!token.isEmpty() && owners.tokens().holding(token) == null) {
      return null;
    }
    Owner found = owners.find(owners.nameOf(owner));
    return found == null || found.number() != owner || found.leaving() ? null : found;
  }

  /// Only a request compares the configured token. Servers reload it at different times, so a
  /// mismatch is no reason to discard an upload.
  ///
  /// @throws FailureException 410 if [#findOwner] finds none, or the configured token has changed
  Owner requireOwner(Owners owners) {
    Owner found = findOwner(owners);
    if (found == null
        || (configuredToken != null && !configuredToken.equals(owners.tokens().configuredHash()))) {
      throw UploadErrors.revoked();
    }
    return found;
  }
}
