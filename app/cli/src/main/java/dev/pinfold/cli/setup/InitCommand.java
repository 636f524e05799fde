package dev.pinfold.cli.setup;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.PrivateFile;
import dev.pinfold.cli.command.ProgramName;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.node.config.ClientProfile;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold init`.
@Command(
    name = "init",
    description = {
      "Creates the configuration, secrets and certificates for a server. The server is"
          + " reachable from other machines and can replace an IPFS Cluster.",
      "Prints the commands to run next, on this machine and on each IPFS host."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold init pins.example.org",
      "  pinfold init pins.example.org 10.0.0.5 --tls",
      "  pinfold init --config pins/pinfold.yaml --data /srv/pins",
      "Files are written to ./pinfold-server, or to /etc/pinfold if the package is"
          + " installed. Existing secrets and an existing CA are kept. To generate a new"
          + " configuration with them, for example for more host names, remove the configuration"
          + " file and run the command again."
    })
public final class InitCommand implements Callable<Integer> {

  private static final Path USUAL = Path.of("pinfold-server", "pinfold.yaml");

  /// The configuration file of the packaged service.
  private static final Path PACKAGED = Path.of("/etc/pinfold/pinfold.yaml");

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9.-]{0,252})");
  private static final List<String> THIS_MACHINE = List.of("localhost", "127.0.0.1", "::1");

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();

  @Parameters(
      paramLabel = "NAME",
      arity = "0..*",
      description =
          "The host names or IP addresses that other machines use to reach this one (default:"
              + " the host name).")
  List<String> names = List.of();

  @Option(names = "--tls", description = "Enable TLS with a generated CA and server certificate.")
  boolean tls;

  @Override
  public Integer call() throws IOException {
    List<String> reached = names.isEmpty() ? List.of(ownName()) : names;
    for (String name : reached) {
      if (!NAME.matcher(name).matches() && !isAddress(name)) {
        throw common.usage("invalid host name or IP address: " + name);
      }
    }
    Path file = file();
    Path folder = ServerFolder.folder(file);
    PrivateFile.folder(folder);
    Map<String, String> given = given(file);
    ServerFolder server = new ServerFolder(file);
    server.writeSecrets();
    Set<String> all = new LinkedHashSet<>(reached);
    all.addAll(THIS_MACHINE);
    List<String> certificate =
        tls ? server.writeCertificate(List.copyOf(all), Instant.now()) : List.of();
    Map<String, String> asked = overrides();
    Map<String, String> keys = server.keys(certificate, asked);
    keys.keySet().removeIf(key -> given.containsKey(key) && !asked.containsKey(key));
    NodeConfig config = write(server, keys);
    ClientProfile profile =
        new ClientProfile(
            here(config.cluster().endpoint()),
            here(config.admin().endpoint()),
            server.credentials().toAbsolutePath().normalize(),
            server.token().toAbsolutePath().normalize(),
            tls ? server.authority().toAbsolutePath().normalize() : null);
    Path profiles = ClientProfile.file(common.environment());
    String name = new ProfileFile(profiles).add(profile, String.valueOf(folder.getFileName()));
    tell(new Written(file, server, config, reached.getFirst(), profiles, name));
    return ExitCode.DONE.number();
  }

  /// The files and settings that were written.
  private record Written(
      Path file,
      ServerFolder server,
      NodeConfig config,
      String name,
      Path profiles,
      String profile) {

    String url(Endpoint endpoint) {
      String host = name.contains(":") ? "[" + name + "]" : name;
      return (endpoint.tls() == null ? "http://" : "https://")
          + host
          + ":"
          + endpoint.listen().port();
    }
  }

  private Path file() {
    Path named = node.file();
    return named != null ? named : Files.isWritable(PACKAGED) ? PACKAGED : USUAL;
  }

  /// Reads an existing configuration, which may set only `data`.
  private static Map<String, String> given(Path file) {
    if (!Files.exists(file)) {
      return Map.of();
    }
    Map<String, String> given = NodeConfig.read(file, Map.of(), Map.of()).given();
    if (!Set.of("data").containsAll(given.keySet())) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  "configuration_exists",
                  "a configuration already exists: " + file)
              .with(
                  NextStep.DETAIL,
                  "choose another file with --config, or remove this one; existing secrets are kept"));
    }
    return given;
  }

  /// Writes the configuration, and restores the previous state if it is invalid.
  private static NodeConfig write(ServerFolder server, Map<String, String> keys)
      throws IOException {
    Path file = server.configuration();
    String before = Files.exists(file) ? Files.readString(file) : null;
    server.writeConfiguration(keys);
    try {
      return NodeConfig.read(file, Map.of(), Map.of());
    } catch (ProblemException e) {
      if (before == null) {
        Files.delete(file);
      } else {
        Files.writeString(file, before);
      }
      throw e;
    }
  }

  /// Returns the settings from the command line, with `data` as an absolute path.
  private Map<String, String> overrides() {
    Map<String, String> overrides = node.overrides();
    overrides.computeIfPresent("data", (_, data) -> Path.of(data).toAbsolutePath().toString());
    return overrides;
  }

  private static String ownName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException _) {
      // The host name does not resolve, so other machines could not use it either.
      return "localhost";
    }
  }

  private static boolean isAddress(String text) {
    try {
      InetAddress.ofLiteral(text);
      return true;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Returns the URL at which this machine reaches one of its own APIs.
  private static String here(Endpoint endpoint) {
    String host = endpoint.listen().host();
    boolean isAnywhere = isAddress(host) && InetAddress.ofLiteral(host).isAnyLocalAddress();
    String shown = isAnywhere ? "127.0.0.1" : host.contains(":") ? "[" + host + "]" : host;
    return (endpoint.tls() == null ? "http://" : "https://")
        + shown
        + ":"
        + endpoint.listen().port();
  }

  private void tell(Written made) {
    Output output = common.output();
    if (output.isJson()) {
      output.json(
          Json.object(
              "configuration", made.file(),
              "cluster", made.url(made.config().cluster().endpoint()),
              "pinning", made.url(made.config().pinning().endpoint()),
              "admin", made.url(made.config().admin().endpoint()),
              "profiles", made.profiles(),
              "profile", made.profile()));
      return;
    }
    lines(made).forEach(output::line);
  }

  private List<String> lines(Written made) {
    String program = ProgramName.get();
    String file = ProgramName.quoted(made.file());
    String authority = ProgramName.quoted(made.server().authority());
    List<String> lines = new ArrayList<>();
    lines.add("Wrote " + made.file() + ". The secrets next to it are readable only by you.");
    lines.add("");
    lines.add("Next, on this machine:");
    if (!made.profile().equals("default")) {
      lines.add("  export PINFOLD_PROFILE=" + made.profile());
    }
    lines.add(
        made.file().equals(PACKAGED)
            ? "  systemctl enable --now pinfold"
            : "  " + program + " serve --config " + file + " &");
    lines.add("  " + program + " wait");
    lines.add("  " + program + " import state.json");
    lines.add("  " + program + " token create --right pin --label agents --to agent.token");
    lines.add("");
    lines.add(
        "On each IPFS host, copy agent.token"
            + (tls ? " and " + made.server().authority().getFileName() : "")
            + " there and run:");
    lines.add(
        "  "
            + program
            + " agent --server "
            + made.url(made.config().admin().endpoint())
            + " --token-file agent.token"
            + (tls ? " --ca authority.pem" : "")
            + " --peer 12D3KooW...");
    lines.add("Set --peer to the ID of that host's peer in the old cluster.");
    lines.add("");
    lines.add("Point clients of the old cluster to");
    lines.add("  " + made.url(made.config().cluster().endpoint()));
    lines.add(
        "with the user and password in "
            + ProgramName.quoted(made.server().credentials())
            + (tls ? "," : "."));
    if (tls) {
      lines.add("and trust " + authority + ".");
    } else {
      lines.add("Credentials are sent unencrypted. Use --tls to enable TLS.");
    }
    return lines;
  }
}
