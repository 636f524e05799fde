package dev.pinfold.http.auth;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Accepts basic authentication or a JWT signed with the password, like IPFS Cluster.
public final class PasswordAuthenticator implements Authenticator {

  /// The realm that IPFS Cluster announces.
  public static final String CLUSTER_REALM = "Restricted IPFS Cluster API";

  private final Passwords passwords;
  private final SignedTokens tokens;
  private final Challenges challenges;
  private final Function<String, Principal> principals;

  /// @param realm the realm announced in 401 responses
  public PasswordAuthenticator(Passwords passwords, SignedTokens tokens, String realm) {
    this(passwords, tokens, realm, user -> new Principal(user, Right.ADMINISTER, false, user));
  }

  /// @param principals maps a user to its owner and permission
  public PasswordAuthenticator(
      Passwords passwords,
      SignedTokens tokens,
      String realm,
      Function<String, Principal> principals) {
    this.principals = principals;
    this.passwords = passwords;
    this.tokens = tokens;
    this.challenges = new Challenges(realm);
  }

  @Override
  public Authentication authenticate(@Nullable String authorization) {
    return switch (Authorization.parse(authorization)) {
      case Authorization.Basic basic ->
          passwords.match(basic.owner(), basic.password())
              ? granted(basic.owner())
              : challenges.wrongPassword();
      case Authorization.Bearer bearer -> {
        String user = tokens.verify(bearer.token());
        yield user == null ? challenges.wrongToken() : granted(user);
      }
      case Authorization.None _ -> challenges.nothingGiven("Bearer", "Basic");
    };
  }

  private Authentication granted(String user) {
    return new Authentication.Granted(principals.apply(user));
  }

  @Override
  public boolean open() {
    return false;
  }
}
