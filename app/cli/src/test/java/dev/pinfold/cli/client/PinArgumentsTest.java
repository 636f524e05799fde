package dev.pinfold.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pinfold.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the pin commands store their arguments as given, or reject them.
class PinArgumentsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String CID = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
  private static final String DIRECT = "QmYwAPJzv5CZsnA625s3Xf2nemtYgPpHdWEz79ojWnPbdG";

  private static RunningServer server;

  @TempDir Path directory;

  @BeforeAll
  static void start(@TempDir Path data) {
    server = RunningServer.start(data, Map.of(), 1);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /// Runs a command that must succeed, and returns the stored pin.
  private static JsonNode pinAfter(String cid, String... arguments) throws IOException {
    CommandRun run = server.run(arguments);
    assertEquals(0, run.code(), run.err());
    return JSON.readTree(server.run("pin", "ls", "--json", cid).out());
  }

  private static String nameAfter(String... arguments) throws IOException {
    return pinAfter(CID, arguments).path("name").asText();
  }

  private static void assertFails(int code, String message, String... arguments) {
    CommandRun run = server.run(arguments);
    assertEquals(code, run.code(), run.err());
    assertTrue(run.err().contains(message) && !run.err().contains("\tat "), run.err());
  }

  @Test
  void add_valueNamesAFileWithAnAtSign_storesTheValue() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "secret");
    for (String name : new String[] {"@" + file, "@" + directory, "@@team", "@"}) {
      assertEquals(name, nameAfter("pin", "add", "-n", name, CID));
    }
  }

  @Test
  void add_argumentFile_readsItsArguments() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "--name listed\n" + CID);
    assertEquals("listed", nameAfter("pin", "add", "@" + file));
    assertFails(3, "@" + file, "pin", "add", "--", "@" + file);
    assertFails(3, "@" + directory, "pin", "add", "@" + directory);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-rc1", "-hello", "--wait", "-"})
  void add_attachedValueWithADash_storesTheValue(String name) throws IOException {
    assertEquals(name, nameAfter("pin", "add", CID, "--name=" + name, "--replication=-1"));
  }

  @Test
  void add_optionInPlaceOfAValue_isRejected() {
    assertFails(2, "--tag", "pin", "add", "--name=-rc1", "--tag", "--wait", CID);
  }

  @Test
  void add_mode_ignoresCaseAndRejectsOtherWords() throws IOException {
    assertFails(2, "recursive or direct", "pin", "add", "--mode", "dirct", DIRECT);
    JsonNode pin = pinAfter(DIRECT, "pin", "add", "--mode", "Direct", DIRECT);
    assertEquals("direct", pin.path("mode").asText());
  }

  @Test
  void add_optionsExceedTheLimitOfAUrl_exitsAsInvalid() {
    assertFails(3, "too long", "pin", "add", "--metadata", "k=" + "v".repeat(10_000), CID);
  }

  @Test
  void update_toTheSameCid_isRejectedAndKeepsThePin() throws IOException {
    JsonNode before = pinAfter(CID, "pin", "add", "-n", "kept", "--expire-in", "72h", CID);
    assertFails(2, "same CID", "pin", "update", CID, "/ipfs/" + CID);
    assertEquals(before, pinAfter(CID, "pin", "status", CID));
  }
}
