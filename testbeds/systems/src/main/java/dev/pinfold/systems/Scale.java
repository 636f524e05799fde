package dev.pinfold.systems;

/// Chooses the size of a test: its rounds, seeds or records.
///
/// A class that uses this has the tag `soak`, so that `./dev soak` runs it with the large sizes.
public final class Scale {
  private static final boolean SOAK = Boolean.getBoolean("tests.soak");

  private Scale() {}

  /// Returns `soak` in the soak run, and `normal` in all other runs.
  public static int of(int normal, int soak) {
    return SOAK ? soak : normal;
  }
}
