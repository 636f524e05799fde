package dev.pinfold.mongo.access;

import dev.pinfold.mongo.values.Code;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An authenticated user.
///
/// @param rights the permissions by database name; [#ANY] applies to all databases
/// @param owner the owner whose rows of a virtual collection the user may see, or null for all
///     owners
public record Account(String name, Map<String, Right> rights, @Nullable String owner) {
  public static final String ANY = "*";

  /// Permission levels. Each includes the lower ones.
  public enum Right {
    READ,
    WRITE,
    ADMINISTER
  }

  /// Returns an account with all permissions.
  public static Account root(String name) {
    return new Account(name, Map.of(ANY, Right.ADMINISTER), null);
  }

  /// Returns the key under which memory and connections are limited. All tokens of an owner have
  /// the same key, also in the HTTP APIs.
  public String client() {
    return owner == null ? "user " + name : "owner " + owner;
  }

  public boolean may(Right needed, String database) {
    return has(needed, rights.get(ANY)) || has(needed, rights.get(database));
  }

  private static boolean has(Right needed, @Nullable Right given) {
    return given != null && given.compareTo(needed) >= 0;
  }

  public void require(Right needed, String database) {
    if (!may(needed, database)) {
      throw Code.UNAUTHORIZED.of(
          "not authorized on "
              + database
              + ": "
              + name
              + " may not "
              + needed.name().toLowerCase(Locale.ROOT));
    }
  }
}
