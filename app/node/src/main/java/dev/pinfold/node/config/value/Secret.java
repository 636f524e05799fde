package dev.pinfold.node.config.value;

/// A string that is masked when printed.
/// @param text the secret value
public record Secret(String text) {

  @Override
  public String toString() {
    return "***";
  }
}
