package dev.pinfold.base;

import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Set;

/// The permission rule for all files with secrets. The group may read such a file, so that root can
/// own the secrets of a service.
public final class SecretPermissions {

  /// The command that makes a file follow the rule.
  public static final String COMMAND = "chmod g-w,o=";

  private static final Set<PosixFilePermission> FORBIDDEN =
      PosixFilePermissions.fromString("----w-rwx");

  private SecretPermissions() {}

  /// Returns whether the permissions break the rule.
  public static boolean areOpen(Set<PosixFilePermission> permissions) {
    return !Collections.disjoint(permissions, FORBIDDEN);
  }
}
