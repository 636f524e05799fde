package dev.pinfold.node.config;

import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.SettingGroup;
import dev.pinfold.node.config.value.ValueTypes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configuration of the gateway.
/// @param endpoint enabled if `gateway.listen` is set
/// @param domains the lower-case host names that serve each root from its own subdomain
/// @param routing whether delegated routing is served
/// @param autoApprove whether an address on an agent's own machine needs no approval
public record GatewayConfig(
    Endpoint endpoint,
    Mode mode,
    List<String> domains,
    boolean routing,
    boolean autoApprove,
    long cacheBytes,
    Duration holderTimeout) {

  /// The content that the gateway serves.
  public enum Mode {
    PINNED,
    OPEN
  }

  private static final SettingGroup KEYS = new SettingGroup("gateway.");

  private static final Setting<@Nullable ListenAddress> LISTEN =
      KEYS.define(
          "listen",
          ValueTypes.optional(ValueTypes.address()),
          "null",
          "Address to listen on. null disables the gateway. Readers need no credentials, unless an"
              + " owner restricts access.");
  private static final Setting<@Nullable Path> CERTIFICATE =
      KEYS.define(
          "tls.certificate-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "PEM file with the TLS certificate and its chain. null disables TLS and HTTP/2.");
  private static final Setting<@Nullable Path> KEY =
      KEYS.define(
          "tls.key-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "PEM file with the certificate's unencrypted private key.");
  private static final Setting<Boolean> PLAINTEXT =
      KEYS.define(
          "plaintext",
          ValueTypes.flag(),
          "false",
          "Allow plain HTTP on an address that other machines can reach, for example behind a proxy"
              + " that terminates TLS. Anyone on that network can read the tokens and signed links"
              + " of restricted content.");
  private static final Setting<Mode> MODE =
      KEYS.define(
          "mode",
          ValueTypes.choice(Mode.class),
          "pinned",
          "pinned serves pinned roots and the paths below them. open also serves any other block"
              + " that a peer stores, which verifying clients need.");
  private static final Setting<List<String>> DOMAINS =
      KEYS.define(
          "domains",
          ValueTypes.list(ValueTypes.hostName()),
          "[]",
          "Host names that serve each root from its own origin, CID.ipfs.NAME. Path requests to"
              + " these names are redirected there.");
  private static final Setting<Boolean> ROUTING =
      KEYS.define(
          "routing",
          ValueTypes.flag(),
          "false",
          "Serve delegated routing at /routing/v1, which reveals the peers that store a CID.");
  private static final Setting<Boolean> AUTO_APPROVE =
      KEYS.define(
          "auto-approve",
          ValueTypes.flag(),
          "true",
          "Use a daemon's gateway without approval if it is on the machine from which its agent"
              + " connects. Turn this off if agents connect through a TCP proxy or a tunnel.");
  private static final Setting<Long> CACHE_SIZE =
      KEYS.define(
          "cache-size",
          ValueTypes.size(0, 1L << 40),
          "32MiB",
          "Heap memory for cached small blocks, limited to an eighth of the heap. 0 disables the"
              + " cache.");
  private static final Setting<Duration> HOLDER_TIMEOUT =
      KEYS.define(
          "holder-timeout",
          ValueTypes.duration(Duration.ofSeconds(1), Duration.ofMinutes(5)),
          "10s",
          "Time without data from a daemon after which the gateway uses the next replica.");

  static final List<Setting<?>> ALL = List.copyOf(KEYS.all());

  static GatewayConfig read(ConfigReader reader) {
    ListenAddress listen = reader.get(LISTEN);
    return new GatewayConfig(
        new Endpoint(
            "gateway",
            listen != null,
            listen == null ? new ListenAddress("127.0.0.1", 0) : listen,
            TlsConfig.read(reader, CERTIFICATE, KEY)),
        reader.get(MODE),
        reader.get(DOMAINS).stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(),
        reader.get(ROUTING),
        reader.get(AUTO_APPROVE),
        reader.get(CACHE_SIZE),
        reader.get(HOLDER_TIMEOUT));
  }

  /// Rejects the port of another listener, and plain HTTP beyond loopback.
  static void check(NodeConfig config, ConfigReader reader) {
    Endpoint gateway = config.gateway().endpoint();
    Stream.concat(config.endpoints().stream(), Stream.of(config.mongodb()))
        .filter(
            other ->
                gateway.enabled() && other.enabled() && other.listen().overlaps(gateway.listen()))
        .forEach(
            other ->
                reader.wrong(
                    LISTEN,
                    "the port is already used by "
                        + other.api()
                        + ".listen ("
                        + other.listen()
                        + ")",
                    "a different port"));
    ListenerRules.checkEncryption(gateway, LISTEN, CERTIFICATE, KEY, PLAINTEXT, reader);
  }
}
