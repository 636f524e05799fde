package dev.pinfold.acceptance.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.systems.Systems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Runs the services that `docker-compose config` renders, as [Container]s.
final class ComposeScenario {
  private final Path directory;
  private final Network network;
  private final JsonNode project;
  private final Map<String, Container> containers = new HashMap<>();

  private ComposeScenario(Path directory, Network network, String name, String files)
      throws Exception {
    this.directory = directory;
    this.network = network;
    ProcessBuilder config =
        new ProcessBuilder(
            Systems.lockedPrograms("containers").resolve("docker-compose").toString(),
            "-p",
            name,
            "config",
            "--format",
            "json");
    config
        .environment()
        .putAll(
            Map.of(
                "COMPOSE_FILE",
                files,
                "SERVER_IMAGE",
                "server",
                "AGENT_IMAGE",
                "agent",
                "KUBO_IMAGE",
                "kubo",
                "DOCUMENTS",
                "true",
                "KUBO_CONFIG",
                Content.offlineKubo()
                    .propertyStream()
                    .map(key -> key.getKey() + " " + key.getValue())
                    .collect(Collectors.joining("\n"))));
    project =
        new ObjectMapper()
            .readTree(
                Programs.run(config.directory(Folders.repository().resolve("etc/compose").toFile()))
                    .orFail()
                    .output());
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    Network network = new Network(directory);
    new ComposeScenario(directory, network, "single", "compose.yaml").run(List.of("one"));
    new ComposeScenario(directory, network, "cluster", "compose.yaml:cluster.yaml")
        .run(List.of("one", "two", "three"));
  }

  private void run(List<String> servers) throws Exception {
    for (var service : project.required("services").properties()) {
      up(service.getKey());
    }
    for (String server : servers) {
      up(server).awaitHealth(true);
    }
    up("agent").awaitHealth(true);
    Content content = Content.pin(up("one"));
    for (String server : servers) {
      content.awaitAt(up(server).host.address() + ":8080");
    }

    // A second "up" keeps the secrets, and recovers a crashed daemon.
    String secrets = "sha256sum /etc/pinfold/*";
    String before = up("one").shell(secrets);
    containers.remove("kubo").kill();
    up("agent").awaitHealth(false);
    containers.remove("setup");
    up("kubo");
    up("agent").awaitHealth(true);
    assertEquals(before, up("one").shell(secrets));

    for (String server : servers) {
      up(server).stop();
    }
    up("agent").awaitHealth(false);
    up("agent").stop();
    up("kubo").stop();
  }

  /// Returns a service's container, which is first started after its dependencies if necessary.
  private Container up(String name) throws Exception {
    if (containers.containsKey(name)) {
      return containers.get(name);
    }
    JsonNode service = project.required("services").required(name);
    for (var dependency : service.path("depends_on").properties()) {
      Container other = up(dependency.getKey());
      if (dependency
          .getValue()
          .path("condition")
          .asText()
          .equals("service_completed_successfully")) {
        other.awaitSuccess();
      }
    }
    assertTrue(service.path("read_only").asBoolean(), name);
    String mode = service.path("network_mode").asText();
    Network.Host host =
        mode.startsWith("service:")
            ? up(mode.substring("service:".length())).host
            : network.add(name);
    Container container =
        new Container(
            directory.resolveSibling(service.required("image").asText()),
            host,
            service.required("user").asText());
    service
        .path("environment")
        .forEachEntry((key, value) -> container.environment.put(key, value.asText()));
    for (JsonNode volume : service.path("volumes")) {
      Path source = Path.of(volume.required("source").asText());
      String target = volume.required("target").asText();
      if (!source.isAbsolute()) {
        source = directory.resolve(project.requiredAt("/volumes/" + source + "/name").asText());
        if (Files.notExists(source) && !volume.at("/volume/nocopy").asBoolean()) {
          container.populate(source, target);
        }
        Files.createDirectories(source);
      }
      container.mount(source, target, volume.path("read_only").asBoolean());
    }
    container.start(
        Container.strings(service.path("entrypoint")), Container.strings(service.path("command")));
    containers.put(name, container);
    return container;
  }
}
