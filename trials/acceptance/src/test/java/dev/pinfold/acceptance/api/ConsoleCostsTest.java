package dev.pinfold.acceptance.api;

import dev.pinfold.acceptance.fixtures.NodeScript;
import dev.pinfold.acceptance.fixtures.NpmProject;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Loads every page with 10,000 owners and 10^6 pins, and with a tenth of them. The server's CPU
/// time per page is left in `target/npm/console/page-costs.json`.
@Tag("long")
class ConsoleCostsTest {

  @Test
  void everyPage_tenTimesTheOwnersAndPins_loads(@TempDir Path directory) throws Exception {
    List<Object> arguments = new ArrayList<>(List.of(directory));
    arguments.addAll(PinfoldCommand.of(List.of()).command());
    new NodeScript(NpmProject.ensure("console"), "costs.js").run(arguments.toArray());
  }
}
