package dev.pinfold.acceptance.ipfscluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One of the two systems that [ClusterOracleTest] compares. It runs a step and describes the
/// result in a form that does not depend on IDs, addresses, times or order.
final class OracleSubject {

  private static final JsonMapper JSON = new JsonMapper();

  /// Replaces what differs between any two runs, in this order.
  private static final List<Map.Entry<String, String>> MASKS =
      List.of(
          Map.entry(
              "20\\d\\d-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d:\\d\\d[.\\d]*(Z|[+-]\\d\\d:\\d\\d| [+-]\\d{4} \\w+)?",
              "TIME"),
          Map.entry("127\\.0\\.0\\.\\d(:|/tcp/)\\d+", "ADDRESS"),
          Map.entry("\\$PEER1 \\$PEER0", "\\$PEER0 \\$PEER1"),
          Map.entry("Expires in: .*", "Expires in: TIME"),
          Map.entry("freespace: [\\d.]+ \\wB", "freespace: SIZE"),
          Map.entry("(\"(expire|received_at|RepoSize)\": ?)\\d+", "$1NUMBER"));

  private final Path files;
  private final List<Kubo> daemons;
  private final List<String> peers;
  private final Map<String, Http> apis;
  private final Map<String, String> placeholders = new LinkedHashMap<>();

  /// The ID that the Pinning Service API returned last.
  private String lastRequest = "";

  /// The state after the previous step.
  private Set<String> state = Set.of();

  /// @param files the working directory of `ipfs-cluster-ctl`
  /// @param apis the APIs `rest`, `proxy` and `pinning`
  /// @param cids the test content, by placeholder
  OracleSubject(
      Path files,
      List<Kubo> daemons,
      List<String> peers,
      Map<String, Http> apis,
      Map<String, String> cids) {
    this.files = files;
    this.daemons = daemons;
    this.peers = peers;
    this.apis = apis;
    placeholders.putAll(cids);
    for (int i = 0; i < peers.size(); i++) {
      placeholders.put("$PEER" + i, peers.get(i));
      placeholders.put("$IPFS" + i, daemons.get(i).id());
    }
  }

  private Http api(String name) {
    return Objects.requireNonNull(apis.get(name), name);
  }

  /// Runs a step, and returns its exit code or status and its output, one item per line.
  String run(OracleCase step) throws Exception {
    List<String> arguments = step.arguments().stream().map(this::expand).toList();
    Stream<String> lines =
        step.kind().equals("ctl") ? ctl(arguments) : http(step.kind(), arguments);
    return lines.collect(Collectors.joining("\n"));
  }

  private Stream<String> ctl(List<String> arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("ipfs-cluster-ctl"));
    command.addAll(List.of("--host", "/ip4/127.0.0.1/tcp/" + api("rest").base().getPort()));
    command.addAll(arguments);
    Programs.Ended ended = Programs.run(new ProcessBuilder(command).directory(files.toFile()));
    String output = ended.output();
    if (arguments.contains("--file")) {
      output += Files.readString(files.resolve(arguments.getLast()));
    }
    // The debug log is the client's own.
    String errors = arguments.contains("--debug") ? "" : ended.errors();
    return Stream.concat(
        Stream.of("exit " + ended.status()), Stream.concat(items(output), items(errors)));
  }

  private Stream<String> http(String api, List<String> arguments) throws Exception {
    String body = String.join(" ", arguments.subList(2, arguments.size()));
    Http http = api(api);
    if (body.startsWith("@")) {
      // The ipfs command also sends this header. Without it, Go's server closes the request body
      // when
      // the response starts, and a reverse proxy that is still reading it cuts the response.
      http = http.with("Connection", "close");
      http = http.with("Content-Type", "multipart/form-data; boundary=edge");
      body =
          "--edge\r\nContent-Disposition: form-data; name=\"file\"; filename=\"upload\"\r\n"
              + "Content-Type: application/octet-stream\r\n\r\n"
              + body.substring(1)
              + "\r\n--edge--\r\n";
    }
    Http.Answer answer = http.send(arguments.get(0), arguments.get(1), body);
    if (api.equals("pinning") && arguments.get(0).equals("POST") && answer.status() / 100 == 2) {
      lastRequest = answer.json().path("requestid").asText();
    }
    return Stream.concat(Stream.of("status " + answer.status()), items(answer.body()));
  }

  private String expand(String word) {
    String expanded = word.replace("$REQUEST", lastRequest);
    for (Map.Entry<String, String> placeholder : placeholders.entrySet()) {
      expanded = expanded.replace(placeholder.getKey(), placeholder.getValue());
    }
    return expanded;
  }

  private String mask(String text) {
    String masked = text;
    for (Map.Entry<String, String> placeholder : placeholders.entrySet()) {
      masked = masked.replace(placeholder.getValue(), placeholder.getKey());
    }
    for (Map.Entry<String, String> mask : MASKS) {
      masked = masked.replaceAll(mask.getKey(), mask.getValue());
    }
    return masked;
  }

  /// Splits output into sorted items: JSON documents, or lines with the indented lines below them.
  private Stream<String> items(String output) throws IOException {
    try {
      List<JsonNode> documents =
          JSON.readerFor(JsonNode.class).<JsonNode>readValues(output).readAll();
      return documents.stream().map(this::canonical).sorted();
    } catch (JsonProcessingException _) {
      return Stream.of(mask(output).split("\n(?=\\S)", -1))
          .filter(block -> !block.isBlank())
          .map(OracleSubject::sortedBelowFirstLine)
          .sorted();
    }
  }

  private static String sortedBelowFirstLine(String block) {
    List<String> lines = block.lines().map(line -> line.strip().replaceAll("\\s+", " ")).toList();
    return Stream.concat(Stream.of(lines.getFirst()), lines.stream().skip(1).sorted())
        .collect(Collectors.joining(" / "));
  }

  private String canonical(JsonNode json) {
    if (json.isObject()) {
      return json.propertyStream()
          .map(field -> mask("\"" + field.getKey() + "\":" + canonical(field.getValue())))
          .sorted()
          .collect(Collectors.joining(",", "{", "}"));
    }
    return json.isArray()
        ? json.valueStream()
            .map(this::canonical)
            .sorted()
            .collect(Collectors.joining(",", "[", "]"))
        : mask(json.toString());
  }

  /// Waits until the daemons hold exactly what the pinset assigns to them, and all peers report
  /// that.
  ///
  /// @return the changes to the pinset and to the daemons' pins since the previous call
  String settle() throws Exception {
    List<JsonNode> pins =
        Await.until(
                "no replaced root is retained",
                () -> api("rest").get("/allocations"),
                listing -> !listing.body().contains("pinfold.replaced-by"))
            .lines();
    Set<String> now = new TreeSet<>();
    pins.forEach(pin -> now.add("pinset " + canonical(pin)));
    for (int i = 0; i < daemons.size(); i++) {
      int peer = i;
      Set<String> wanted = assigned(pins, peers.get(i));
      Await.until("daemon " + i + " holds " + wanted, () -> held(peer), wanted::equals)
          .forEach(pin -> now.add("daemon" + peer + " " + mask(pin)));
    }
    Await.until(
        "no operation is pending",
        () -> api("rest").get("/pins?filter=queued,pinning,unpinning").lines(),
        pending -> pending.stream().allMatch(this::isUnavailable));
    Stream<String> removed = state.stream().filter(item -> !now.contains(item)).map("- "::concat);
    Stream<String> added = now.stream().filter(item -> !state.contains(item)).map("+ "::concat);
    String changes = Stream.concat(removed, added).collect(Collectors.joining("\n"));
    state = now;
    return changes;
  }

  private boolean isUnavailable(JsonNode pin) {
    return pin.path("cid").asText().equals(placeholders.get("$NOWHERE"));
  }

  private Set<String> assigned(List<JsonNode> pins, String peer) {
    return pins.stream()
        .filter(pin -> !isUnavailable(pin))
        .filter(
            pin ->
                pin.path("replication_factor_min").asInt() < 0
                    || pin.path("allocations").toString().contains(peer))
        .map(pin -> pin.path("cid").asText() + " " + pin.path("mode").asText())
        .collect(Collectors.toSet());
  }

  private Set<String> held(int daemon) throws Exception {
    Set<String> held = new TreeSet<>();
    for (String type : List.of("recursive", "direct")) {
      Http.at(daemons.get(daemon).api())
          .post("/api/v0/pin/ls?type=" + type)
          .json()
          .path("Keys")
          .fieldNames()
          .forEachRemaining(cid -> held.add(cid + " " + type));
    }
    return held;
  }

  /// Waits until every peer reports that it is fetching the content that no daemon has.
  void awaitPinning() throws Exception {
    Await.until(
        "all peers are pinning",
        () -> api("rest").get(expand("/pins/$NOWHERE")).json().findValuesAsText("status"),
        statuses -> statuses.equals(List.of("pinning", "pinning", "pinning")));
  }

  void collectGarbage() throws IOException {
    for (Kubo daemon : daemons) {
      daemon.run("repo", "gc");
    }
  }

  /// Removes all pins.
  void reset() throws Exception {
    for (JsonNode pin : api("rest").get("/allocations").lines()) {
      api("rest").delete("/pins/" + pin.path("cid").asText()).expect(200);
    }
    settle();
  }
}
