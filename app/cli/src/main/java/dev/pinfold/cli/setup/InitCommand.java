package dev.pinfold.cli.setup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.PrivateFile;
import dev.pinfold.cli.command.ProgramName;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.cli.servicejson.Omission;
import dev.pinfold.cli.servicejson.ServerSettings;
import dev.pinfold.node.config.ClientProfile;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.TlsConfig;
import dev.pinfold.node.config.value.ListenAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
      "  pinfold init pins.example.org 10.0.0.5",
      "  pinfold init pins.example.org --from ~/.ipfs-cluster",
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

  private static final List<String> LISTENERS =
      List.of("cluster", "pinning", "admin", "ipfs-proxy", "gateway", "mongodb");

  /// The listeners that are enabled by default.
  private static final Set<String> APIS = Set.of("cluster", "pinning", "admin");

  /// The listeners that IPFS Cluster also has.
  private static final Set<String> CLUSTER_APIS = Set.of("cluster", "pinning", "ipfs-proxy");

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();

  @Parameters(
      paramLabel = "NAME",
      arity = "0..*",
      description =
          "The host names or IP addresses that other machines use to reach this one (default:"
              + " the host name).")
  List<String> names = List.of();

  @Option(
      names = "--tls",
      description =
          "With --from, also enable TLS on the APIs that had none in IPFS Cluster. Without --from,"
              + " TLS is always enabled.")
  boolean tls;

  @Option(
      names = "--from",
      paramLabel = "DIR",
      description =
          "Carry over the settings of the IPFS Cluster peer in this directory, and list those that"
              + " have no counterpart. Other options take precedence.")
  @Nullable Path from;

  @Override
  public Integer call() throws IOException {
    List<String> reached = names.isEmpty() ? List.of(ownName()) : names;
    checkNames(reached, common);
    ServerSettings migrated = from == null ? null : new ServerSettings(from, common.environment());
    Path file = file();
    Path folder = ServerFolder.folder(file);
    PrivateFile.folder(folder);
    Map<String, String> given = given(file);
    ServerFolder server = new ServerFolder(file);
    server.writeToken();
    server.writeWebhookKey();
    Path credentials = writeCredentials(server, migrated);
    Map<String, String> asked = overrides();
    Map<String, String> more = migrated == null ? selfHealing() : server.write(migrated);
    more.putAll(asked);
    Instant now = Instant.now();
    List<String> certificate =
        server.writeCertificate(server.openAuthority(now), certified(reached, more), now);
    Map<String, String> keys = server.keys(certificate, encrypted(more), more);
    keys.keySet().removeIf(key -> given.containsKey(key) && !asked.containsKey(key));
    NodeConfig config = write(server, keys, certificate);
    Path generated = file.resolveSibling(certificate.getFirst());
    Endpoint cluster = config.cluster().endpoint();
    Endpoint admin = config.admin().endpoint();
    ClientProfile profile =
        new ClientProfile(
            profileUrl(cluster, generated),
            profileUrl(admin, generated),
            credentials == null ? null : credentials.toAbsolutePath().normalize(),
            server.token().toAbsolutePath().normalize(),
            trusted(server, generated, cluster, admin));
    Path profiles = ClientProfile.file(common.environment());
    String name = new ProfileFile(profiles).add(profile, String.valueOf(folder.getFileName()));
    tell(new Written(file, server, config, reached.getFirst(), profiles, name, migrated));
    return ExitCode.DONE.number();
  }

  /// Returns the names of the certificate. They include the listeners' hosts, which the profile
  /// uses.
  private static List<String> certified(List<String> reached, Map<String, String> settings) {
    Stream<String> hosts =
        LISTENERS.stream()
            .flatMap(listener -> Stream.ofNullable(address(listener, settings)))
            .filter(address -> !address.isWildcard())
            .map(ListenAddress::host);
    return Stream.concat(reached.stream(), hosts).toList();
  }

  /// Returns the listeners that get the generated certificate.
  private List<String> encrypted(Map<String, String> settings) {
    return LISTENERS.stream()
        .filter(listener -> !"true".equals(settings.get(listener + ".plaintext")))
        .filter(
            listener -> {
              if (from != null && !tls && CLUSTER_APIS.contains(listener)) {
                // TLS would disconnect the existing clients, so the operator must choose it.
                return false;
              }
              ListenAddress address = address(listener, settings);
              return APIS.contains(listener) || (address != null && !address.isLoopback());
            })
        .toList();
  }

  private static @Nullable ListenAddress address(String listener, Map<String, String> settings) {
    return ListenAddress.parse(settings.getOrDefault(listener + ".listen", ""));
  }

  static void checkNames(List<String> names, CommonOptions common) {
    for (String name : names) {
      if (!NAME.matcher(name).matches() && !isAddress(name)) {
        throw common.usage("invalid host name or IP address: " + name);
      }
    }
  }

  /// Returns the settings for daemons that only Pinfold uses. Scheduled garbage collection is off
  /// by default, because it also deletes the unpinned blocks of other programs.
  static Map<String, String> selfHealing() {
    return new LinkedHashMap<>(Map.of("gc.watermark", "80"));
  }

  /// Returns the file with the CLI's credentials for the cluster API, or null if it needs none.
  private static @Nullable Path writeCredentials(
      ServerFolder server, @Nullable ServerSettings migrated) throws IOException {
    if (migrated == null) {
      server.writeUser();
      return server.credentials();
    }
    String credentials = migrated.credentials();
    return credentials == null
        ? null
        : server.writeFile("migrated", ".credentials", credentials + "\n");
  }

  /// Returns a listener's certificate file, or null if it has none or the generated one.
  private static @Nullable Path suppliedCertificate(Endpoint endpoint, Path generated)
      throws IOException {
    TlsConfig own = endpoint.tls();
    return own == null || Files.isSameFile(own.certificateFile(), generated)
        ? null
        : own.certificateFile();
  }

  /// A supplied certificate need not be valid for the loopback address.
  private String profileUrl(Endpoint endpoint, Path generated) throws IOException {
    return suppliedCertificate(endpoint, generated) != null
            && !names.isEmpty()
            && endpoint.isReachable()
        ? url(endpoint, names.getFirst())
        : here(endpoint);
  }

  /// Returns the file with the certificates that the CLI must trust.
  private static Path trusted(ServerFolder server, Path generated, Endpoint... endpoints)
      throws IOException {
    StringBuilder supplied = new StringBuilder();
    for (Endpoint endpoint : endpoints) {
      Path own = suppliedCertificate(endpoint, generated);
      if (own != null) {
        supplied.append('\n').append(TextFile.read(own));
      }
    }
    Path file = server.authority();
    if (!supplied.isEmpty()) {
      file = server.writeFile("trusted", ".pem", TextFile.read(file) + supplied);
    }
    return file.toAbsolutePath().normalize();
  }

  static String url(Endpoint endpoint, String host) {
    return (endpoint.tls() == null ? "http://" : "https://")
        + (host.contains(":") ? "[" + host + "]" : host)
        + ":"
        + endpoint.listen().port();
  }

  /// The files and settings that were written.
  private record Written(
      Path file,
      ServerFolder server,
      NodeConfig config,
      String name,
      Path profiles,
      String profile,
      @Nullable ServerSettings migrated) {

    String url(Endpoint endpoint) {
      return InitCommand.url(endpoint, name);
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
                  ErrorCodes.CONFIGURATION_EXISTS,
                  "a configuration already exists: " + file)
              .with(
                  NextStep.DETAIL,
                  "choose another file with --config, or remove this one; existing secrets are kept"));
    }
    return given;
  }

  /// Writes the configuration, and restores the previous state if it is invalid.
  private NodeConfig write(ServerFolder server, Map<String, String> keys, List<String> certificate)
      throws IOException {
    Path file = server.configuration();
    String before = Files.exists(file) ? TextFile.read(file) : null;
    server.writeConfiguration(keys);
    try {
      return NodeConfig.read(file, Map.of(), Map.of());
    } catch (ProblemException e) {
      if (before == null) {
        Files.delete(file);
      } else {
        Files.writeString(file, before);
      }
      for (String name : certificate) {
        Files.delete(file.resolveSibling(name));
      }
      if (from != null
          && NodeConfig.mistakes(e.problem()).stream()
              .anyMatch(mistake -> mistake.allowed().contains(".plaintext"))) {
        throw new ProblemException(
            e.problem()
                .with(
                    NextStep.DETAIL,
                    "add --tls and switch the clients to https, or keep plain HTTP with"
                        + " --set API.plaintext=true"),
            e);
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
    return url(endpoint, isAnywhere ? "127.0.0.1" : host);
  }

  private void tell(Written made) {
    Output output = common.output();
    ServerSettings migrated = made.migrated();
    if (output.isJson()) {
      output.json(
          Json.object(
              "configuration",
              made.file(),
              "cluster",
              made.url(made.config().cluster().endpoint()),
              "pinning",
              made.url(made.config().pinning().endpoint()),
              "admin",
              made.url(made.config().admin().endpoint()),
              "profiles",
              made.profiles(),
              "profile",
              made.profile(),
              "not_carried_over",
              migrated == null ? List.of() : migrated.omissions()));
      return;
    }
    if (migrated != null) {
      Omission.report(migrated.omissions()).forEach(output::line);
      output.line("");
    }
    lines(made).forEach(output::line);
  }

  /// Describes the settings that decide whether content can be lost.
  static List<String> remarks(NodeConfig config) {
    List<String> lines = new ArrayList<>();
    if (config.service().reallocateAfter().isZero()) {
      lines.add("Reallocation is off. Set reallocate-after to replace lost replicas.");
    }
    int watermark = config.allocation().gcWatermark();
    lines.add(
        watermark == 0
            ? "Scheduled garbage collection is off. Set gc.watermark to enable it."
            : "Peers delete all unpinned blocks when they are "
                + watermark
                + "% full (gc.watermark).");
    if (config.contentBackup() == null) {
      lines.add("Content is not backed up. Set backup.content.to, and backup.to for the pins.");
    }
    return lines;
  }

  private List<String> lines(Written made) {
    String program = ProgramName.get();
    String file = ProgramName.quoted(made.file());
    String authority = ProgramName.quoted(made.server().authority());
    List<String> lines = new ArrayList<>();
    lines.add("Wrote " + made.file() + ". The secrets next to it are readable only by you.");
    lines.addAll(remarks(made.config()));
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
    if (made.migrated() != null) {
      lines.add("  " + program + " import state.json");
    }
    StringBuilder join = new StringBuilder("  " + program + " token create --join");
    if (made.migrated() != null) {
      made.migrated().tags().forEach((key, value) -> join.append(" --tag " + key + "=" + value));
    }
    lines.add(join + " --expire-in 24h --to join.token");
    lines.add("");
    boolean adminHasTls = made.config().admin().endpoint().tls() != null;
    lines.add("Copy join.token" + (adminHasTls ? " and " + authority : ""));
    lines.add("to each IPFS host, and run there:");
    lines.add(
        "  "
            + program
            + " agent --server "
            + made.url(made.config().admin().endpoint())
            + " --join-token-file join.token"
            + (adminHasTls ? " --ca authority.pem" : " --plaintext")
            + (made.migrated() == null ? "" : " --from ~/.ipfs-cluster"));
    if (made.migrated() != null) {
      lines.add("--from takes over that host's IPFS Cluster peer. Omit it on a new host.");
    }
    lines.add("For a new host's disk and tags, see docs/operations/storage-hosts.md.");
    List<String> tags = made.config().service().allocateBy();
    if (!tags.isEmpty()) {
      lines.add(
          "A host's join token needs --tag KEY=VALUE for each of: "
              + String.join(", ", tags)
              + ".");
    }
    lines.add("");
    if (made.migrated() != null) {
      lines.add("The APIs have the addresses and credentials that they had in IPFS Cluster.");
      if (tls) {
        lines.add("Clients of an API that had no TLS must use https, and trust " + authority + ".");
      }
      lines.add("While IPFS Cluster still runs on this machine, start the server on other ports.");
      if (made.config().openToNetwork()) {
        lines.add(
            "Warning: as in IPFS Cluster, an API is open to the network without credentials.");
      }
      return lines;
    }
    lines.add("Point clients of the IPFS Cluster API to");
    lines.add("  " + made.url(made.config().cluster().endpoint()));
    lines.add(
        "with the user and password in " + ProgramName.quoted(made.server().credentials()) + ".");
    lines.add("Clients and browsers must trust the CA in " + authority + ".");
    return lines;
  }
}
