package dev.pinfold.acceptance.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.systems.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/// Stands in for the kubelet: runs the pods that the API server has admitted as [Container]s, and
/// reports their probes.
/// A container that exits fails the test instead of being restarted.
final class PodRunner {
  private final Path directory;
  private final Network network;
  private final ControlPlane cluster;
  private final Map<String, Pod> running = new TreeMap<>();

  private record Pod(JsonNode manifest, Network.Host host, List<Container> containers) {}

  PodRunner(Path directory, Network network, ControlPlane cluster) {
    this.directory = directory;
    this.network = network;
    this.cluster = cluster;
  }

  /// Returns the first container of a pod.
  Container container(String pod) {
    return running.get(pod).containers().getFirst();
  }

  /// Deletes a pod, runs an action while it is stopped, and starts its successor.
  void replace(String name, Callable<?> whileStopped) throws Exception {
    cluster.run("kubectl delete pod --wait=false " + name).orFail();
    synchronize();
    whileStopped.call();
    runUntil(name + " is replaced", () -> running.containsKey(name));
  }

  /// Runs pods until a condition holds.
  void runUntil(String what, Callable<Boolean> condition) throws Exception {
    Poll.every(2_000, Await.LIMIT.multipliedBy(2))
        .until(
            what,
            () -> {
              synchronize();
              return condition.call();
            },
            done -> done);
  }

  /// Runs pods until all are up to date and ready.
  void awaitRollout() throws Exception {
    runUntil(
        "the rollout has finished",
        () ->
            cluster
                .statefulSets()
                .valueStream()
                .allMatch(
                    set ->
                        set.at("/status/observedGeneration").equals(set.at("/metadata/generation"))
                            && set.at("/status/updatedReplicas").equals(set.at("/spec/replicas"))
                            && set.at("/status/readyReplicas").equals(set.at("/spec/replicas"))));
  }

  /// Stops deleted pods, starts new ones, and probes each once.
  void synchronize() throws Exception {
    for (JsonNode manifest : cluster.get("pods").required("items")) {
      String name = manifest.at("/metadata/name").asText();
      if (manifest.required("metadata").has("deletionTimestamp")) {
        stop(running.remove(name));
        cluster.remove(name);
      } else if (running.containsKey(name)) {
        cluster.report(manifest, running.get(name).host().address(), isReady(name));
      } else {
        cluster.bind(name);
        running.put(name, start(manifest));
      }
    }
  }

  private Pod start(JsonNode manifest) throws Exception {
    JsonNode spec = manifest.required("spec");
    String service = spec.required("subdomain").asText();
    assertTrue(cluster.get("services/" + service).at("/spec/publishNotReadyAddresses").asBoolean());
    Network.Host host =
        network.add(spec.required("hostname").asText() + "." + service + ".pins.svc.cluster.local");
    JsonNode security = spec.required("securityContext");
    Map<String, Path> volumes = new HashMap<>();
    for (JsonNode volume : spec.required("volumes")) {
      Path path =
          volume.has("projected")
              ? project(volume.get("projected"))
              : Files.createDirectories(
                  directory.resolve(
                      volume.requiredAt("/persistentVolumeClaim/claimName").asText()));
      Network.shell("chgrp -R $1 \"$2\"; chmod 2775 \"$2\"", security.required("fsGroup"), path);
      volumes.put(volume.required("name").asText(), path);
    }
    List<Container> containers = new ArrayList<>();
    for (JsonNode each : spec.required("containers")) {
      assertTrue(each.at("/securityContext/readOnlyRootFilesystem").asBoolean());
      Container container =
          new Container(
              directory.resolveSibling(each.required("image").asText()),
              host,
              security.required("runAsUser") + ":" + security.required("runAsGroup"));
      for (JsonNode variable : each.path("env")) {
        JsonNode value =
            variable.has("value")
                ? variable.get("value")
                : manifest.requiredAt(
                    "/"
                        + variable
                            .requiredAt("/valueFrom/fieldRef/fieldPath")
                            .asText()
                            .replace('.', '/'));
        container.environment.put(variable.required("name").asText(), value.asText());
      }
      for (JsonNode mount : each.required("volumeMounts")) {
        container.mount(
            volumes.get(mount.required("name").asText()),
            mount.required("mountPath").asText(),
            mount.path("readOnly").asBoolean());
      }
      container.start(
          Container.strings(each.path("command")), Container.strings(each.path("args")));
      containers.add(container);
    }
    return new Pod(manifest, host, containers);
  }

  /// Writes the files of a projected volume to a new directory.
  private Path project(JsonNode volume) throws Exception {
    Path root = Files.createTempDirectory(directory, "projected");
    for (JsonNode source : volume.required("sources")) {
      boolean secret = source.has("secret");
      JsonNode reference = source.required(secret ? "secret" : "configMap");
      JsonNode data =
          cluster
              .get((secret ? "secrets/" : "configmaps/") + reference.required("name").asText())
              .required("data");
      Map<String, String> paths = new HashMap<>();
      reference
          .path("items")
          .forEach(
              item -> paths.put(item.required("key").asText(), item.required("path").asText()));
      if (paths.isEmpty()) {
        data.forEachEntry((key, _) -> paths.put(key, key));
      }
      for (var path : paths.entrySet()) {
        Path file = root.resolve(path.getValue());
        JsonNode value = data.required(path.getKey());
        Files.createDirectories(file.getParent());
        Files.write(file, secret ? value.binaryValue() : value.asText().getBytes(UTF_8));
        Files.setAttribute(file, "unix:mode", volume.required("defaultMode").asInt());
      }
    }
    return root;
  }

  /// Returns whether all probes of a pod succeed.
  boolean isReady(String name) throws Exception {
    Pod pod = running.get(name);
    for (int i = 0; i < pod.containers().size(); i++) {
      Container container = pod.containers().get(i);
      container.assertRunning();
      JsonNode spec = pod.manifest().at("/spec/containers/" + i);
      for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
        if (spec.has(probe) && !succeeds(spec.get(probe), spec, container)) {
          return false;
        }
      }
    }
    return true;
  }

  private static boolean succeeds(JsonNode action, JsonNode spec, Container container)
      throws Exception {
    if (action.has("exec")) {
      return container.exec(Container.strings(action.at("/exec/command"))).status() == 0;
    }
    JsonNode get = action.required("httpGet");
    JsonNode port =
        spec.path("ports")
            .valueStream()
            .filter(each -> each.path("name").equals(get.get("port")))
            .findAny()
            .orElseThrow();
    return status(
            get.required("scheme").asText()
                + "://"
                + container.host.address()
                + ":"
                + port.required("containerPort")
                + get.required("path").asText())
        == 200;
  }

  /// Returns the status of a GET request, or 0 without a response. Like the kubelet, it accepts any
  /// certificate.
  static int status(String url) throws Exception {
    return Integer.parseInt(
        Programs.run(
                new ProcessBuilder(
                    "curl",
                    "-sk",
                    "--noproxy",
                    "*",
                    "-m",
                    "30",
                    "-o",
                    "/dev/null",
                    "-w",
                    "%{http_code}",
                    url))
            .output());
  }

  private void stop(Pod pod) throws Exception {
    for (int i = 0; i < pod.containers().size(); i++) {
      JsonNode spec = pod.manifest().at("/spec/containers/" + i);
      if (spec.has("lifecycle")) {
        assertTrue(succeeds(spec.at("/lifecycle/preStop"), spec, pod.containers().get(i)));
      }
      pod.containers().get(i).stop();
    }
    network.remove(pod.host());
  }
}
