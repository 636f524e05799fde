package dev.pinfold.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.value.ConfigMistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientProfileTest {

  @TempDir Path directory;

  private Map<String, ClientProfile> read(String text) throws IOException {
    return ClientProfile.read(Files.writeString(directory.resolve("profiles.yaml"), text));
  }

  @Test
  void itsPlaceIsThatOfXdg() {
    String below = "/pinfold/profiles.yaml";
    assertEquals(
        Path.of("/a" + below), ClientProfile.file(Map.of("XDG_CONFIG_HOME", "/a", "HOME", "/h")));
    assertEquals(Path.of("/h/.config" + below), ClientProfile.file(Map.of("HOME", "/h")));
    assertEquals(
        Path.of("/h/.config" + below),
        ClientProfile.file(Map.of("XDG_CONFIG_HOME", "relative", "HOME", "/h")));
    assertEquals(Path.of("mine.yaml"), ClientProfile.file(Map.of("PINFOLD_PROFILES", "mine.yaml")));
  }

  @Test
  void filesAreBesideIt() throws IOException {
    assertEquals(Map.of(), ClientProfile.read(directory.resolve("nowhere.yaml")));
    assertEquals(Map.of(), read("# nothing yet\n"));
    ClientProfile known = read("a: {host: 'localhost:1', token-file: t, ca: /b/c}\nb: {}").get("a");
    assertEquals(
        new ClientProfile("localhost:1", null, null, directory.resolve("t"), Path.of("/b/c")),
        known);
  }

  @Test
  void eachMistakeHasItsLine() {
    String text = "a:\n  hots: x\n  ca: [y]\nb: z\n";
    ProblemException refused = assertThrows(ProblemException.class, () -> read(text));
    Path file = directory.resolve("profiles.yaml");
    assertEquals(
        List.of(
            "a.hots: unknown key, did you mean host? (" + file + ", line 2)",
            "a.ca: a list is not a string (" + file + ", line 3)",
            "b: \"z\" is not a profile; allowed: host, admin, credentials-file, token-file, ca ("
                + file
                + ", line 4)"),
        NodeConfig.mistakes(refused.problem()).stream().map(ConfigMistake::line).toList());
    assertThrows(ProblemException.class, () -> read("a: {host"));
    assertThrows(ProblemException.class, () -> read("host"));
  }
}
