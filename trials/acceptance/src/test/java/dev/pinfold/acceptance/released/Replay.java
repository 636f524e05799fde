package dev.pinfold.acceptance.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.acceptance.fixtures.WebhookReceiver;
import dev.pinfold.acceptance.released.ReplayScript.Step;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs a [ReplayScript] against the server and the command of one build, with a real daemon.
final class Replay {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Pattern VARIABLE = Pattern.compile("\\$([A-Z_]+)");

  /// Times, request IDs, peer IDs, ports, signatures of links, secrets and hexadecimal IDs.
  private static final Pattern RANDOM =
      Pattern.compile(
          "\\d{4}-\\d\\d-\\d\\d(T[\\d:.]+Z)?|\\p{XDigit}{8}-[\\p{XDigit}-]{27}|12D3KooW\\w+|(?<=127\\.0\\.0\\.1(:|/tcp/))\\d+"
              + "|(?<=access=).*|\\b(?!baf|Qm)(?=[\\w-]*\\d)[\\w+=-]{22,}|\\b(wh_)?\\p{XDigit}{12,}\\b");

  private final ReplayScript script;
  private final List<String> classes;
  private final ServerProcess server;
  private final Http gateway;
  private final Map<String, String> variables = new HashMap<>();

  private Replay(ReplayScript script, List<String> classes, ServerProcess server, Http gateway) {
    this.script = script;
    this.classes = classes;
    this.server = server;
    this.gateway = gateway;
  }

  /// Returns the result of each step, as its values by JSON pointer.
  ///
  /// @param release null for this build
  static List<Map<String, String>> run(
      ReplayScript script, @Nullable ReleasedBuild release, Path directory) throws Exception {
    String gateway = "127.0.0.1:" + Ports.free();
    Path data = directory.resolve("data");
    try (Kubo daemon = Kubo.startWithGateway()) {
      String[] options = {
        "--ipfs=" + daemon.api(),
        "--set=gateway.listen=" + gateway,
        "--set=" + WebhookReceiver.ALLOWED
      };
      try (ServerProcess server =
          release == null
              ? ServerProcess.start("replay", data, options)
              : ServerProcess.start(release, "replay-released", data, options)) {
        Replay replay =
            new Replay(
                script,
                release == null ? Program.classes() : release.classes(),
                server,
                Http.at(URI.create("http://" + gateway)));
        replay.prepare(daemon, directory);
        List<Map<String, String>> results = new ArrayList<>();
        for (Step step : script.steps()) {
          results.add(replay.perform(step));
        }
        return results;
      }
    }
  }

  private void prepare(Kubo daemon, Path directory) throws Exception {
    for (String name : List.of("A", "B", "C", "D", "E")) {
      variables.put(name, daemon.add(("file " + name).getBytes(UTF_8)));
    }
    variables.put("MISSING", Cids.of("missing").toString());
    variables.put("DIR", directory.toString());
    Files.writeString(directory.resolve("upload.txt"), "uploaded");
    Files.writeString(
        directory.resolve("pins.csv"), expand("cid,name\n$C,imported\nnonsense,rejected\n"));
    Await.until(
        "the peer has joined",
        () -> server.admin().get("/v1/peers").json(),
        peers -> peers.findPath("free_bytes").asLong() > 0);
  }

  private String expand(String text) {
    return VARIABLE
        .matcher(text)
        .replaceAll(name ->
            Matcher.quoteReplacement(
                Objects.requireNonNull(variables.get(name.group(1)), name.group())));
  }

  private Map<String, String> perform(Step step) throws Exception {
    JsonNode result =
        Await.until(
            step.line(),
            () -> send(expand(step.line())),
            each -> each.findValuesAsText("status").containsAll(step.until()));
    step.kept()
        .forEach(
            (name, pointer) -> variables.put(name, result.requiredAt("/body" + pointer).asText()));
    Map<String, String> values = new TreeMap<>();
    flatten("", result, values);
    return values;
  }

  private JsonNode send(String line) throws Exception {
    List<String> words =
        new ArrayList<>(List.of(line.split(" ", line.startsWith("pinfold ") ? -1 : 4)));
    String target = words.removeFirst();
    if (target.equals("pinfold")) {
      if (!words.contains("-o")) {
        words.add("--json");
      }
      ProcessBuilder command = Program.of(classes, words);
      command.environment().put("PINFOLD_ADMIN", server.admin().base().toString());
      command.environment().put("PINFOLD_HOST", server.cluster().base().toString());
      Programs.Ended ended = Programs.run(command);
      // With --json, an error is a line on standard error.
      return result(ended.status(), ended.output())
          .set("errors", parse(ended.status() == 0 ? "" : ended.errors()));
    }
    Http api =
        switch (target.substring(target.indexOf('@') + 1)) {
          case "admin" -> server.admin();
          case "cluster" -> server.cluster();
          case "pinning" -> server.pinning();
          case "gateway" -> gateway;
          default -> throw new IllegalArgumentException("unknown API in: " + line);
        };
    if (target.contains("@")) {
      api = api.withToken(variables.get(target.substring(0, target.indexOf('@'))));
    }
    Http.Answer answer = api.send(words.get(0), words.get(1), words.size() > 2 ? words.get(2) : "");
    return result(answer.status(), answer.body())
        .put("type", answer.headers().firstValue("Content-Type").orElse(""));
  }

  private static ObjectNode result(int status, String body) throws IOException {
    return JSON.createObjectNode().put("status", status).set("body", parse(body));
  }

  /// Returns one JSON value, an array of several, or the text if it is not JSON.
  private static JsonNode parse(String text) throws IOException {
    if (!text.startsWith("{") && !text.startsWith("[")) {
      return JSON.getNodeFactory().textNode(text);
    }
    ArrayNode all =
        JSON.createArrayNode()
            .addAll(
                JSON.readerFor(JsonNode.class)
                    .<JsonNode>readValues(JSON.createParser(text))
                    .readAll());
    return all.size() == 1 ? all.get(0) : all;
  }

  private void flatten(String pointer, JsonNode value, Map<String, String> values) {
    if (value.isArray()) {
      values.put(pointer + "/length", Integer.toString(value.size()));
      IntStream.range(0, value.size())
          .forEach(i -> flatten(pointer + "/" + i, value.get(i), values));
    } else if (value.isObject()) {
      value.forEachEntry((name, field) -> {
        if (script.ignored().contains(name)) {
          values.put(pointer + "/" + name, "present");
        } else {
          flatten(pointer + "/" + masked(name), field, values);
        }
      });
    } else {
      values.put(
          pointer, value.isTextual() ? '"' + masked(value.asText()) + '"' : value.toString());
    }
  }

  private String masked(String text) {
    return RANDOM.matcher(text.replace(variables.get("DIR"), "DIR")).replaceAll("*");
  }
}
