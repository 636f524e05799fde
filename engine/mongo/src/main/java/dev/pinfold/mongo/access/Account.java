package dev.pinfold.mongo.access;

import dev.pinfold.mongo.values.Code;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Somebody who has signed in.
///
/// @param rights by database; [#ANY] stands for each
/// @param owner whose rows of a foreign collection it sees; null for everybody's
public record Account(String name, Map<String, Right> rights, @Nullable String owner) {
  public static final String ANY = "*";

  /// Each includes those before it.
  public enum Right {
    READ,
    WRITE,
    ADMINISTER
  }

  /// One that may do everything.
  public static Account root(String name) {
    return new Account(name, Map.of(ANY, Right.ADMINISTER), null);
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
