package dev.pinfold.cli.backup;

import dev.pinfold.cli.command.Output;
import dev.pinfold.pins.service.RestoreMark;
import picocli.CommandLine.Option;

/// The option that selects the role of a restored store.
final class RoleOptions {
  @Option(
      names = "--test-copy",
      description = "Create a copy that never writes to a backup, sends webhooks or runs feeds.")
  boolean testCopy;

  RestoreMark.Role role() {
    return testCopy ? RestoreMark.Role.TEST_COPY : RestoreMark.Role.COPY;
  }

  void printNextSteps(Output output) {
    output.note(
        "After the start, unpinning is paused until you run: pinfold backup release-unpins");
    output.note(
        testCopy
            ? "This test copy writes no backup, sends no webhooks and runs no feeds."
            : "Unless the server continues the original's continuous backup, webhooks and feeds are paused"
                + " until you run: pinfold backup declare-replacement");
  }
}
