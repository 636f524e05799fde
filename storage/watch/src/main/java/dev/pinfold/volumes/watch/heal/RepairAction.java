package dev.pinfold.volumes.watch.heal;

/// An action that repairs a failure.
public sealed interface RepairAction {

  /// `zpool clear`, once the devices are there again.
  record ClearPool() implements RepairAction {}

  /// Send again, from where it stopped.
  record ResumeSend() implements RepairAction {}

  /// Destroy the checkpoints that the retention gives up anyway.
  record Prune() implements RepairAction {}

  /// Take a file that cannot be read from a copy.
  record ReplaceFiles() implements RepairAction {}

  /// The same again, later.
  record Wait() implements RepairAction {}

  /// What only a person can decide.
  ///
  /// @param text what to look at and to do
  record Advise(String text) implements RepairAction {}
}
