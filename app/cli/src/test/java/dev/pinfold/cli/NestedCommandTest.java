package dev.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.Interruption;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Tests a command that runs another one, as `zfs inspect` does.
class NestedCommandTest {

  @Command(name = "sample")
  static final class Sample implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Parameters List<String> words = new ArrayList<>();

    @Override
    public Integer call() {
      return 0;
    }
  }

  @Test
  void execute_argumentsStartWithAtSign_passesThemLiterally(@TempDir Path directory)
      throws Exception {
    Path file = Files.writeString(directory.resolve("handle"), "other");
    List<String> words = List.of("@" + file, "@@name");
    Sample outer = new Sample();
    Sample inner = new Sample();
    try (Interruption interruption = new Interruption()) {
      new CommandLine(new Pinfold(InputStream.nullInputStream(), Map.of(), interruption))
          .addSubcommand(outer);
      assertEquals(0, outer.common.execute("inner", new CommandLine(inner), words));
    }
    assertEquals(words, inner.words);
  }
}
