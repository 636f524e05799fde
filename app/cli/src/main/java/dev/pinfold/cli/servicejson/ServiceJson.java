package dev.pinfold.cli.servicejson;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import dev.pinfold.cli.command.Address;
import dev.pinfold.cli.command.Failures;
import dev.pinfold.cli.command.Json;
import dev.pinfold.model.GoDuration;
import dev.pinfold.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configuration of an IPFS Cluster peer: its `service.json` and `identity.json`, and the
/// `CLUSTER_` environment variables that override them. It records which settings were read, so
/// that all others can be reported.
///
/// A setting is named by its dotted path, such as `cluster.peername`. Not thread-safe.
final class ServiceJson {
  private static final int FILE_BYTES_MAX = 16 << 20;
  private static final String VARIABLE_PREFIX = "CLUSTER_";

  /// The settings whose values are maps with keys that the operator chooses.
  private static final Pattern MAPS =
      Pattern.compile(".*\\.(basic_auth_credentials|headers|tags\\.tags)");

  private final Path directory;
  private final JsonNode root;
  private final Map<String, String> environment;
  private final Set<String> unread = new LinkedHashSet<>();
  private final Map<String, String> skipped = new LinkedHashMap<>();

  /// @throws ProblemException `invalid_cluster_configuration`, or a file error
  ServiceJson(Path directory, Map<String, String> environment) {
    this.directory = directory;
    this.environment = environment;
    this.root = parse(directory.resolve("service.json"));
    if (root.has("source")) {
      throw invalid(
          "service.json only refers to a remote configuration; replace it with the file that its"
              + " \"source\" names");
    }
    if (!root.path("cluster").isObject()) {
      throw invalid("service.json has no \"cluster\" section");
    }
    collect("", root);
    environment.keySet().stream()
        .filter(name -> name.startsWith(VARIABLE_PREFIX))
        .sorted()
        .forEach(unread::add);
  }

  private JsonNode parse(Path file) {
    try {
      JsonNode json = Json.read(TextFile.read(file, FILE_BYTES_MAX));
      if (json == null || !json.isObject()) {
        throw invalid(file.getFileName() + " does not contain a JSON object");
      }
      return json;
    } catch (JsonProcessingException e) {
      // The parser's message may quote a secret.
      JsonLocation at = e.getLocation();
      throw invalid(
          file.getFileName()
              + " is not valid JSON"
              + (at == null ? "" : " on line " + at.getLineNr()));
    } catch (TextFile.InvalidTextException e) {
      throw invalid(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new ProblemException(Failures.file(file.toString(), e), e);
    }
  }

  private void collect(String prefix, JsonNode section) {
    for (Map.Entry<String, JsonNode> field : section.properties()) {
      JsonNode value = field.getValue();
      if (value.isObject() && !MAPS.matcher(prefix + field.getKey()).matches()) {
        collect(prefix + field.getKey() + ".", value);
      } else if (!value.isNull()
          && !(value.isValueNode() ? value.asText().isEmpty() : value.isEmpty())) {
        unread.add(prefix + field.getKey());
      }
    }
  }

  ProblemException invalid(String reason) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_CLUSTER_CONFIGURATION,
                "cannot read the IPFS Cluster configuration: " + reason)
            .with("directory", directory.toString()));
  }

  Path directory() {
    return directory;
  }

  /// Returns the peer's ID. Older peers store it in `service.json`.
  String peerId() {
    String id = text("cluster.id");
    Path identity = directory.resolve("identity.json");
    if (id.isEmpty() || (Files.exists(identity) && !environment.containsKey("CLUSTER_ID"))) {
      id = parse(identity).path("id").asText();
    }
    return peerId(id, "the peer's ID");
  }

  /// Returns a peer ID in the form that IPFS Cluster uses in allocations.
  String peerId(String text, String what) {
    try {
      return PeerId.parse(text).toString();
    } catch (ProblemException e) {
      throw invalid(what + " is not a valid peer ID: " + e.problem().message());
    }
  }

  /// Returns whether the file has a section, which enables that component.
  boolean has(String section) {
    return node(section).isObject();
  }

  private JsonNode node(String path) {
    return root.at("/" + path.replace('.', '/'));
  }

  /// Marks a setting as read, and returns its value in the environment or else in the file.
  private JsonNode take(String path) {
    // `api.restapi.read_timeout` is CLUSTER_RESTAPI_READTIMEOUT.
    String variable =
        VARIABLE_PREFIX
            + path.substring(path.indexOf('.') + 1)
                .replace("_", "")
                .replace('.', '_')
                .toUpperCase(Locale.ROOT);
    unread.remove(path);
    unread.remove(variable);
    String override = environment.getOrDefault(variable, "");
    return override.isEmpty() ? node(path) : JsonNodeFactory.instance.textNode(override);
  }

  /// Returns a scalar as a string, which is empty if the setting is absent.
  String text(String path) {
    JsonNode value = take(path);
    if (value.isContainerNode()) {
      throw invalid(path + " must be a single value");
    }
    return value.asText("");
  }

  boolean flag(String path) {
    return switch (text(path).toLowerCase(Locale.ROOT)) {
      case "true", "t", "1" -> true;
      case "false", "f", "0", "" -> false;
      default -> throw invalid(path + " must be true or false");
    };
  }

  /// Returns an integer, or 0 if the setting is absent.
  int number(String path) {
    String text = text(path);
    if (!text.matches("(-?\\d{1,9})?")) {
      throw invalid(path + " must be an integer of up to 9 digits");
    }
    return text.isEmpty() ? 0 : Integer.parseInt(text);
  }

  /// Returns a duration, or zero if the setting is absent.
  Duration duration(String path) {
    String text = text(path);
    try {
      return text.isEmpty() ? Duration.ZERO : GoDuration.parse(text);
    } catch (ProblemException _) {
      throw invalid(path + " must be a duration such as 2m30s");
    }
  }

  List<String> list(String path) {
    JsonNode value = take(path);
    if (value.isObject()) {
      throw invalid(path + " must be a list");
    }
    return (value.isArray()
            ? value.valueStream().map(JsonNode::asText)
            : Stream.of(value.asText("").split(",")))
        .filter(item -> !item.isEmpty())
        .toList();
  }

  /// Returns a map, or null if the setting is absent. A variable has the form `KEY:VALUE,...`.
  @Nullable Map<String, String> map(String path) {
    JsonNode value = take(path);
    if (value.isNull() || value.isMissingNode()) {
      return null;
    }
    Map<String, String> map = new LinkedHashMap<>();
    if (value.isObject()) {
      value.properties().forEach(field -> map.put(field.getKey(), field.getValue().asText("")));
      return map;
    }
    for (String pair : value.asText().split(",", -1)) {
      int colon = pair.indexOf(':');
      if (colon < 0) {
        throw invalid(path + " must be a map");
      }
      map.put(pair.substring(0, colon), pair.substring(colon + 1));
    }
    return map;
  }

  /// Returns a multiaddress as an HTTP URL or a `/unix/` path, or null if the setting is absent.
  @Nullable String daemon(String path) {
    String address = text(path);
    if (address.isEmpty()) {
      return null;
    }
    try {
      return address.startsWith("/unix/") ? address : Address.typed(address, 0).toString();
    } catch (ProblemException _) {
      skip(path, "the address is neither a TCP address nor a Unix socket");
      return null;
    }
  }

  /// Records that a setting, or a part of its value, is not carried over.
  void skip(String path, String reason) {
    unread.remove(path);
    skipped.merge(path, reason, (first, second) -> first + "; " + second);
  }

  /// Returns every setting with a value that was skipped or never read, and the reason.
  ///
  /// @param reasons returns the entry for a setting that was never read
  List<Omission> omissions(Function<String, Omission> reasons) {
    return Stream.concat(
            skipped.entrySet().stream().map(one -> new Omission(one.getKey(), one.getValue())),
            unread.stream().map(reasons))
        .distinct()
        .toList();
  }
}
