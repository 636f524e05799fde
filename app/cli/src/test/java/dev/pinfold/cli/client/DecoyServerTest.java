package dev.pinfold.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.pinfold.cli.CommandRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Runs every client command with each connection option, beside the default profile's server.
class DecoyServerTest {

  private static final String CID = "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku";

  /// The header values of the default profile's token and password.
  private static final List<String> DEFAULTS = List.of("Bearer decoy", "Basic ZGVjb3k6ZGVjb3k=");

  /// A server that rejects every request, and records its credentials.
  private record Recorder(HttpServer http, Queue<String> received) {

    static Recorder start() throws IOException {
      Queue<String> received = new ConcurrentLinkedQueue<>();
      HttpServer http =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      http.createContext(
          "/",
          exchange -> {
            received.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(403, -1);
            exchange.close();
          });
      http.start();
      return new Recorder(http, received);
    }

    String url() {
      return "http://127.0.0.1:" + http.getAddress().getPort();
    }
  }

  @TempDir Path directory;
  private Recorder decoy;
  private Recorder named;
  private Map<String, String> environment;

  @BeforeEach
  void start() throws IOException {
    decoy = Recorder.start();
    named = Recorder.start();
    String profile =
        "default: {host: '%s', admin: '%<s', token-file: %s, credentials-file: %s}"
            .formatted(decoy.url(), file("decoy"), file("decoy:decoy"));
    environment = Map.of("PINFOLD_PROFILES", file(profile));
  }

  @AfterEach
  void stop() {
    decoy.http().stop(0);
    named.http().stop(0);
  }

  private String file(String text) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "file", ""), text).toString();
  }

  private static Stream<CommandSpec> commands(CommandLine parent) {
    return Stream.concat(
        Stream.of(parent.getCommandSpec()),
        parent.getSubcommands().values().stream().distinct().flatMap(DecoyServerTest::commands));
  }

  /// Returns a command with a value for each required argument.
  private List<String> arguments(CommandSpec command) throws IOException {
    List<String> words = new ArrayList<>(List.of(command.qualifiedName().split(" ")));
    words.removeFirst();
    for (ArgSpec argument : command.args()) {
      if (argument.required()) {
        if (argument instanceof OptionSpec option) {
          words.add(option.longestName());
        }
        boolean path = argument.auxiliaryTypes()[0] == Path.class;
        words.add(path ? file(CID) : argument.paramLabel().contains("CID") ? CID : "1");
      }
    }
    if (command.qualifiedName().equals("pinfold wait")) {
      words.add("--timeout=1");
    }
    return words;
  }

  @Test
  void commands_withAnExplicitServerOrCredential_neverUseTheDefaultInItsPlace() throws IOException {
    List<String> credentials =
        List.of(
            "--token-file=" + file("own"), "--credentials-file=" + file("a:b"), "--basic-auth=a:b");
    List<String> faults = new ArrayList<>();
    int connected = 0;
    for (CommandSpec command : commands(CommandRun.model()).toList()) {
      if (command.findOption("--credentials-file") == null
          || command.findOption("--admin") == null) {
        continue;
      }
      List<String> words = arguments(command);
      for (String address : List.of("--server", "--host", "PINFOLD_ADMIN", "PINFOLD_HOST")) {
        run(words, address + "=" + named.url());
        if (!decoy.received().isEmpty()) {
          faults.add(command.qualifiedName() + " " + address);
        }
        connected += named.received().isEmpty() ? 0 : 1;
      }
      for (String credential : credentials) {
        run(words, credential);
        if (decoy.received().stream().anyMatch(DEFAULTS::contains)) {
          faults.add(command.qualifiedName() + " " + credential);
        }
      }
    }

    assertEquals(List.of(), faults);
    assertTrue(connected > 150, "only " + connected + " runs have reached a server");
  }

  @Test
  void commands_profileWithOnlyTheOtherApi_areRejected() throws IOException {
    String profiles = file("{admin: {admin: '%s'}, cluster: {host: '%<s'}}".formatted(named.url()));
    for (String command :
        List.of("pin update %s %<s --profile=admin".formatted(CID), "owner ls --profile=cluster")) {
      CommandRun run = CommandRun.in(Map.of("PINFOLD_PROFILES", profiles), command.split(" "));

      assertEquals(2, run.code(), run::toString);
      assertTrue(run.err().contains("to which the profile"), run::toString);
    }
  }

  /// @param setting an option, or an environment variable with its value
  private void run(List<String> words, String setting) {
    decoy.received().clear();
    named.received().clear();
    List<String> all = new ArrayList<>(words);
    Map<String, String> variables = new HashMap<>(environment);
    if (setting.startsWith("-")) {
      all.add(setting);
    } else {
      variables.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    CommandRun.in(variables, all.toArray(String[]::new));
  }
}
