package dev.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManualPagesTest {

  @TempDir Path directory;

  @Test
  void eachCommandHasAPageAndCompletion() throws IOException {
    ManualPages.main(new String[] {directory.toString()});
    String page = Files.readString(directory.resolve("pinfold-pin-add.1"));
    List<String> lines = page.lines().toList();
    assertEquals(".TH PINFOLD\\-PIN\\-ADD 1", lines.getFirst());
    assertTrue(lines.contains(".B \\-w, \\-\\-wait"), page);
    assertTrue(lines.contains(".BR pinfold\\-pin (1)"), page);
    // Variables such as ${DEFAULT-VALUE} must be substituted.
    assertTrue(!page.contains("${"), page);
    String completion = Files.readString(directory.resolve("pinfold.bash"));
    assertTrue(completion.contains("_picocli_pinfold_pin_add"), "no completion of pin add");
  }
}
