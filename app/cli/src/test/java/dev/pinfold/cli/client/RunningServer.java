package dev.pinfold.cli.client;

import dev.pinfold.cli.CommandRun;
import dev.pinfold.node.Server;
import dev.pinfold.node.config.NodeConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// An in-process server, with a helper that runs commands against it.
public record RunningServer(Server server) implements AutoCloseable {

  /// Starts a server on free ports.
  ///
  /// @param peers the number of simulated peers
  public static RunningServer start(Path data, Map<String, String> more, int peers) {
    Map<String, String> keys = new HashMap<>(more);
    keys.put("data", data.toString());
    keys.put("log.level", "error");
    for (String api : new String[] {"cluster", "pinning", "admin"}) {
      keys.putIfAbsent(api + ".listen", "127.0.0.1:0");
    }
    Map<String, String> environment =
        Map.of("XDG_CONFIG_HOME", data.toAbsolutePath().resolveSibling("user-config").toString());
    return new RunningServer(Server.start(NodeConfig.read(null, environment, keys), peers));
  }

  /// Runs a command on it.
  public CommandRun run(String... arguments) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--host", server.clusterUri().toString(), "--admin", server.adminUri().toString()));
    all.addAll(List.of(arguments));
    return CommandRun.of(all.toArray(String[]::new));
  }

  @Override
  public void close() {
    server.close();
  }
}
