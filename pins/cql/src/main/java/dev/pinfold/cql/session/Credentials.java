package dev.pinfold.cql.session;

/// The user name and password for the cluster.
public record Credentials(String user, String password) {

  public Credentials {
    if (user.isEmpty()) {
      throw Unsuitable.setting("user", user, "a non-empty name");
    }
    if (password.isEmpty()) {
      throw Unsuitable.setting("password-file", "(nothing)", "a non-empty password");
    }
  }

  @Override
  public String toString() {
    return user + ":***";
  }
}
