package dev.pinfold.cli.volume;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.volumes.spec.SpecFile;
import dev.pinfold.volumes.spec.VolumesSpec;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A mixin that locates the volumes file. Options take precedence over the environment, which takes
/// precedence over the configuration file.
final class SpecOptions {

  @Option(
      names = "--config",
      paramLabel = "FILE",
      defaultValue = "${env:PINFOLD_CONFIG}",
      description = "The server's configuration file.")
  @Nullable Path config;

  @Option(
      names = "--volumes",
      paramLabel = "FILE",
      description = "The volumes file (default: volumes.file in the configuration).")
  @Nullable Path volumes;

  /// The server's configuration.
  ///
  /// @param others values by path that count more than the file; null for those that do not
  NodeConfig config(Map<String, @Nullable Object> others) {
    Map<String, String> overrides = new HashMap<>();
    put("volumes.file", volumes, overrides);
    others.forEach((path, value) -> put(path, value, overrides));
    Path file = config;
    return NodeOptions.read(file == null || file.toString().isEmpty() ? null : file, overrides);
  }

  private static void put(String key, @Nullable Object value, Map<String, String> overrides) {
    if (value != null) {
      overrides.put(key, value.toString());
    }
  }

  /// Reads the volumes file.
  ///
  /// @throws ProblemException `no_volumes`, `invalid_volumes`
  VolumesSpec read() {
    Path file = config(Map.of()).volumes().file();
    if (file == null) {
      throw missing();
    }
    return SpecFile.read(file);
  }

  static ProblemException missing() {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.NO_VOLUMES, "no volumes file is specified")
            .with(NextStep.DETAIL, "pass --volumes FILE, or set volumes.file"));
  }
}
