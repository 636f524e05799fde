package dev.pinfold.acceptance.backups;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.AgentProcess;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Guide;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Servers with a content backup, storage hosts with their own tokens, and an operator's shell.
final class ContentSite implements AutoCloseable {
  private static final String TOKEN = "the-admin-token-of-this-test-site";

  private final String name;
  private final Path directory;
  private final List<ServerProcess> servers = new ArrayList<>();
  private final List<IpfsHost> hosts = new ArrayList<>();
  private int hostsStarted;

  /// @param keys lines of `pinfold.yaml`
  ContentSite(String name, Path directory, String... keys) throws IOException {
    this.name = name;
    this.directory = directory;
    writePrivate("admin.token", TOKEN);
    writePrivate("backup.key", "5a".repeat(32));
    writePrivate(
        "pinfold.yaml",
        "data: data\nadmin.token-file: admin.token\nheartbeat: 2s\n" + String.join("\n", keys));
    Files.createDirectory(directory.resolve("bin"));
    writePrivate(
        "bin/pinfold",
        "#!/bin/sh\nexec '"
            + String.join("' '", PinfoldCommand.of(List.of()).command())
            + "' \"$@\"\n");
  }

  private void writePrivate(String file, String text) throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(directory.resolve(file), text),
        PosixFilePermissions.fromString("rwx------"));
  }

  static Guide guide(String heading) throws IOException {
    return new Guide("docs/guides/content-backup.md", heading);
  }

  /// Starts a server on a data directory with this name.
  ServerProcess serve(String data, String... options) throws Exception {
    List<String> all = new ArrayList<>(List.of(options));
    all.add("--config=" + directory.resolve("pinfold.yaml"));
    ServerProcess server =
        ServerProcess.start(name + "-" + data, directory.resolve(data), all.toArray(String[]::new));
    server.useAdminToken(TOKEN);
    servers.add(server);
    return server;
  }

  IpfsHost addHost(ServerProcess server) throws Exception {
    String token = "join-" + hostsStarted + ".token";
    shell(server, "pinfold token create --join --to " + token).orFail();
    return addHost(server, token);
  }

  IpfsHost addHost(ServerProcess server, String joinToken) throws Exception {
    IpfsHost host = IpfsHost.startWithGateway(name + "-host-" + hostsStarted++);
    hosts.add(host);
    return host.join(
        server, "--join-token-file=" + directory.resolve(joinToken), AgentProcess.FAST_REPAIR);
  }

  /// Kills all agents and daemons, and deletes their repositories.
  void destroyHosts() throws IOException {
    while (!hosts.isEmpty()) {
      hosts.removeLast().close();
    }
  }

  /// Runs a script in which `pinfold` uses a server.
  Programs.Ended shell(ServerProcess server, String script) throws Exception {
    return shell(
        directory.resolve("bin"),
        Map.of(
            "PINFOLD_ADMIN",
            server.admin().base().toString(),
            "PINFOLD_HOST",
            server.cluster().base().toString(),
            "PINFOLD_TOKEN_FILE",
            "admin.token"),
        script);
  }

  /// Runs a script that has `ipfs` instead of `pinfold`.
  Programs.Ended shell(Kubo daemon, String script) throws Exception {
    return shell(
        Objects.requireNonNull(Kubo.program().getParent()),
        Map.of("IPFS_PATH", daemon.repository().toString(), "IPFS_TELEMETRY", "off"),
        script);
  }

  private Programs.Ended shell(Path programs, Map<String, String> variables, String script)
      throws Exception {
    ProcessBuilder shell = new ProcessBuilder("bash", "-e", "-o", "pipefail", "-c", script);
    shell.environment().clear();
    shell.environment().putAll(variables);
    shell.environment().put("HOME", directory.toString());
    shell.environment().put("PATH", programs + File.pathSeparator + System.getenv("PATH"));
    return Programs.run(shell.directory(directory.toFile()));
  }

  static JsonNode status(ServerProcess server) throws Exception {
    return server.admin().untilAnswered("GET", "/v1/backup/content").expect(200).json();
  }

  static void awaitAlert(ServerProcess server, String alert) throws Exception {
    Await.until(alert + " fires", () -> status(server), status -> status.path("alerts").has(alert));
  }

  static void awaitHealthy(ServerProcess server) throws Exception {
    Await.until(
        "the content backup is healthy",
        () -> status(server),
        status ->
            status.path("writable").asBoolean()
                && status.path("alerts").isEmpty()
                && status.at("/backlog/pins").asLong() == 0);
  }

  static JsonNode lookUp(ServerProcess server, String cid) throws Exception {
    return server.admin().get("/v1/backup/content/pins/" + cid).json();
  }

  static void awaitState(ServerProcess server, String cid, String state) throws Exception {
    Await.until(
        cid + " is " + state + " in the backup",
        () -> Map.entry(lookUp(server, cid), status(server)),
        found -> found.getKey().path("state").asText().equals(state));
  }

  @Override
  public void close() throws IOException {
    servers.forEach(ServerProcess::close);
    destroyHosts();
  }
}
