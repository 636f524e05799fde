package dev.pinfold.acceptance.containers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.systems.Systems;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/// A real Kubernetes API server with etcd and the controllers of StatefulSets, Services and
/// disruption budgets.
/// It uses fixed ports and is never stopped, so it must run in a [LoopbackNamespace].
final class ControlPlane {
  private static final String START =
      """
    openssl genrsa -out accounts.key 2048
    echo 'test-token,admin,1,system:masters' >tokens.csv
    kubectl config set-cluster test --server https://127.0.0.1:6443 --certificate-authority "$PWD/apiserver.crt"
    kubectl config set-credentials admin --token test-token
    kubectl config set-context test --cluster test --user admin --namespace pins
    kubectl config use-context test
    etcd --unsafe-no-fsync >etcd.log 2>&1 &
    kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 10.99.0.1 \\
      --cert-dir . --token-auth-file tokens.csv --service-cluster-ip-range 10.98.0.0/24 \\
      --service-account-issuer https://127.0.0.1 --service-account-key-file accounts.key \\
      --service-account-signing-key-file accounts.key >apiserver.log 2>&1 &
    until kubectl get --raw /readyz; do kill -0 $! || { cat apiserver.log; exit 1; }; sleep 2; done
    kubectl proxy >proxy.log 2>&1 &
    kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \\
      --controllers statefulset,endpoint,disruption >controllers.log 2>&1 &
    kubectl create namespace pins
    kubectl create serviceaccount default
    kubectl label namespace pins pod-security.kubernetes.io/enforce=restricted
    until kubectl --server http://127.0.0.1:8001 get --raw /readyz; do sleep 1; done
    """;

  private static final String NAMESPACE = "/api/v1/namespaces/pins/";

  private final Http api = Http.at(URI.create("http://127.0.0.1:8001"));
  private final Path directory;

  ControlPlane(Path directory) throws Exception {
    this.directory = directory;
    run(START).orFail();
  }

  /// Runs a script that can use `kubectl`, `helm` and `$CHART`.
  Programs.Ended run(String script) throws Exception {
    ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script).directory(directory.toFile());
    // The user's own clusters and proxies must stay out of reach.
    shell.environment().clear();
    shell
        .environment()
        .putAll(
            Map.of(
                "PATH",
                Systems.lockedPrograms("kubernetes") + ":" + System.getenv("PATH"),
                "HOME",
                directory.toString(),
                "KUBECONFIG",
                directory.resolve("kubeconfig").toString(),
                "CHART",
                Folders.repository().resolve("etc/helm/pinfold").toString()));
    return Programs.run(shell);
  }

  /// Returns a core resource, such as `pods` or `secrets/NAME`.
  JsonNode get(String resource) throws Exception {
    return api.get(NAMESPACE + resource).expect(200).json();
  }

  JsonNode statefulSets() throws Exception {
    return api.get("/apis/apps/v1/namespaces/pins/statefulsets")
        .expect(200)
        .json()
        .required("items");
  }

  /// Assigns a pod to a node, as the scheduler does.
  void bind(String pod) throws Exception {
    api.post(
            NAMESPACE + "pods/" + pod + "/binding",
            "{\"metadata\": {\"name\": \"" + pod + "\"}, \"target\": {\"name\": \"node\"}}")
        .expect(201);
  }

  /// Removes a pod whose containers have stopped.
  void remove(String pod) throws Exception {
    api.delete(NAMESPACE + "pods/" + pod + "?gracePeriodSeconds=0").expect(200);
  }

  /// Reports a pod as running. Has no effect if the pod has changed since it was read.
  void report(JsonNode pod, String address, boolean ready) throws Exception {
    ObjectNode changed = pod.deepCopy();
    changed
        .withObject("/status")
        .put("phase", "Running")
        .put("podIP", address)
        .putArray("conditions")
        .addObject()
        .put("type", "Ready")
        .put("status", ready ? "True" : "False");
    Http.Answer response =
        api.send(
            "PUT",
            NAMESPACE + "pods/" + pod.at("/metadata/name").asText() + "/status",
            changed.toString());
    assertTrue(Set.of(200, 404, 409).contains(response.status()), response::toString);
  }
}
