package dev.pinfold.node.config.value;

import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// Parses a map of users to passwords. Its error messages never contain a password.
public final class CredentialsType implements ValueType<Map<String, Secret>> {

  private static final int USERS_MAX = 10_000;

  private final boolean usersAreOwners;

  /// @param usersAreOwners whether each user name must be a valid owner name
  public CredentialsType(boolean usersAreOwners) {
    this.usersAreOwners = usersAreOwners;
  }

  @Override
  public Map<String, Secret> read(ConfigValue value, Path base) {
    if (!(value instanceof ConfigValue.Members(Map<String, ConfigValue> members, _))) {
      throw new UnsuitableValueException("expected a map of users to passwords");
    }
    if (members.isEmpty()) {
      throw new UnsuitableValueException("no users are listed, so every request would be rejected");
    }
    if (members.size() > USERS_MAX) {
      throw new UnsuitableValueException("more than " + USERS_MAX + " users are listed");
    }
    Map<String, Secret> credentials = new LinkedHashMap<>();
    members.forEach(
        (name, password) -> {
          if (usersAreOwners || name.isEmpty()) {
            ValueTypes.owner().read(new ConfigValue.Text(name, password.line()), base);
          }
          if (!(password instanceof ConfigValue.Text(String text, _)) || text.isEmpty()) {
            throw new UnsuitableValueException("the user \"" + name + "\" has no password");
          }
          credentials.put(name, new Secret(text));
        });
    return Collections.unmodifiableMap(credentials);
  }

  @Override
  public String allowed() {
    return "{USER: PASSWORD, ...}";
  }

  @Override
  public boolean structured() {
    return true;
  }
}
