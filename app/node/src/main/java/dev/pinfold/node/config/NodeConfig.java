package dev.pinfold.node.config;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import dev.pinfold.base.access.TrustedProxies;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.node.config.value.ConfigMistake;
import dev.pinfold.node.config.value.ConfigValue;
import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.config.value.YamlText;
import dev.pinfold.pins.reconcile.RepairLimits;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.tracking.TrackingLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The validated server configuration. [#reference] documents each key.
///
/// The command line overrides the environment, which overrides the file. Relative paths in the file
/// are resolved against its directory, and others against the working directory.
///
/// ```java
/// NodeConfig config = NodeConfig.read(Path.of("pinfold.yaml"), Map.of("log.level", "debug"));
/// ```
///
/// @param data the data directory
/// @param store the type of pin store
/// @param volumes the ZFS volume of the data directory
/// @param ipfsProxy the listener of the IPFS proxy
/// @param openToNetwork whether an unauthenticated API may be reachable from other machines
/// @param hostNames additional `Host` values accepted by unauthenticated loopback APIs
/// @param service the replication, allocation and heartbeat settings
/// @param retry the backoff for failed pin attempts
/// @param changesKept the number of changes retained for change feeds
/// @param backup null if backups are not configured
/// @param contentBackup null if the content backup is not configured
/// @param replicated null unless the store is replicated
/// @param shards null unless documents are sharded
/// @param cql the ScyllaDB or Cassandra settings
/// @param privateFiles the files that secrets were read from
/// @param given the non-default values by key, without secrets
/// @param values the parsed non-default values by key, with the loaded content of secret files
public record NodeConfig(
    Path data,
    StoreKind store,
    VolumesConfig volumes,
    ClusterConfig cluster,
    PinningConfig pinning,
    AdminConfig admin,
    Endpoint ipfsProxy,
    Endpoint mongodb,
    GatewayConfig gateway,
    boolean openToNetwork,
    List<String> hostNames,
    TrustedProxies trustedProxies,
    ServiceSettings service,
    AllocationConfig allocation,
    RetryPolicy retry,
    LimitsConfig limits,
    IpfsConfig ipfs,
    MemoryConfig memory,
    long changesKept,
    boolean countHealth,
    RepairLimits repair,
    LogConfig log,
    @Nullable BackupConfig backup,
    @Nullable ContentBackupConfig contentBackup,
    @Nullable ReplicatedConfig replicated,
    @Nullable ShardsConfig shards,
    NetworkConfig network,
    CqlStoreConfig cql,
    FeedsConfig feeds,
    CachesConfig caches,
    WebhooksConfig webhooks,
    TrackingLimits tracking,
    List<Path> denylistFiles,
    List<Path> privateFiles,
    Map<String, String> given,
    Map<String, Object> values) {

  /// The storage engine's memory, which is in addition to the Java heap.
  ///
  /// @param writeBufferBytes the size of one write buffer; a large table has up to four
  public record MemoryConfig(long blockCacheBytes, long writeBufferBytes) {

    static MemoryConfig read(ConfigReader reader) {
      return new MemoryConfig(
          reader.get(Settings.MEMORY_BLOCK_CACHE), reader.get(Settings.MEMORY_WRITE_BUFFER));
    }
  }

  /// The detail under which an `invalid_configuration` problem lists its errors.
  public static final String MISTAKES = "mistakes";

  /// The database's subdirectory in the data directory.
  public static final String DATABASE = "pins";

  /// Reads the configuration, using the environment of this process.
  ///
  /// @param file the configuration file; null to use the defaults
  /// @param overrides values by key, in the same syntax as environment variables
  /// @throws ProblemException `invalid_configuration` with all [#mistakes], or
  ///   `configuration_unreadable`
  public static NodeConfig read(@Nullable Path file, Map<String, String> overrides) {
    return read(file, System.getenv(), overrides);
  }

  /// Reads the configuration.
  ///
  /// @param environment environment variables by name; unrelated ones are ignored
  public static NodeConfig read(
      @Nullable Path file, Map<String, String> environment, Map<String, String> overrides) {
    return parse(layers(file, environment, overrides));
  }

  /// Returns the effective value and source of every key, without secrets.
  ///
  /// @throws ProblemException as [#read(Path, Map)] does
  public static String effective(@Nullable Path file, Map<String, String> overrides) {
    return effective(file, System.getenv(), overrides);
  }

  static String effective(
      @Nullable Path file, Map<String, String> environment, Map<String, String> overrides) {
    ConfigLayers layers = layers(file, environment, overrides);
    return EffectiveConfig.print(layers, parse(layers));
  }

  /// Returns the existing files that a configuration reads, by key. It need not be valid.
  public static Map<String, List<Path>> files(
      @Nullable Path file, Map<String, String> environment, Map<String, String> overrides) {
    return layers(file, environment, overrides).files();
  }

  private static ConfigLayers layers(
      @Nullable Path file, Map<String, String> environment, Map<String, String> overrides) {
    if (file == null) {
      return new ConfigLayers(
          new FileKeys(members("", ""), ""), Path.of(""), environment, overrides);
    }
    String name = file.toString();
    Path parent = file.getParent();
    return new ConfigLayers(
        new FileKeys(members(text(file), name), name),
        parent == null ? Path.of("") : parent,
        environment,
        overrides);
  }

  private static String text(Path file) {
    try {
      return TextFile.read(file);
    } catch (TextFile.InvalidTextException e) {
      throw unreadable(file, Disk.reason(e), null);
    } catch (IOException e) {
      throw unreadable(
          file, Files.exists(file) ? e.getClass().getSimpleName() : "file not found", e);
    }
  }

  static ProblemException unreadable(Path file, String reason, @Nullable IOException cause) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.CONFIGURATION_UNREADABLE,
                "The configuration file cannot be read.")
            .with("file", file.toString())
            .with("reason", reason),
        cause);
  }

  /// Parses a configuration from a YAML string.
  ///
  /// @param name the name to use in error messages
  /// @param base the directory against which relative paths are resolved
  static NodeConfig parse(
      String yaml,
      String name,
      Path base,
      Map<String, String> environment,
      Map<String, String> overrides) {
    return parse(
        new ConfigLayers(new FileKeys(members(yaml, name), name), base, environment, overrides));
  }

  private static NodeConfig parse(ConfigLayers layers) {
    ConfigReader reader = new ConfigReader(layers);
    Path data = reader.get(Settings.DATA);
    StoreKind store = reader.get(Settings.STORE);
    ReplicatedConfig replicated = ReplicatedConfig.read(reader, store);
    BackupAccess access = BackupAccess.read(reader);
    NodeConfig config =
        new NodeConfig(
            data,
            store,
            VolumesConfig.read(reader),
            ClusterConfig.read(reader),
            PinningConfig.read(reader),
            AdminConfig.read(reader),
            Endpoint.read(reader, Settings.IPFS_PROXY),
            Endpoint.read(reader, Settings.MONGODB),
            GatewayConfig.read(reader),
            reader.get(Settings.OPEN_TO_NETWORK),
            reader.get(Settings.HOST_NAMES),
            new TrustedProxies(reader.get(Settings.TRUSTED_PROXIES)),
            BehaviourConfig.service(reader),
            AllocationConfig.read(reader),
            BehaviourConfig.retry(reader),
            LimitsConfig.read(reader),
            IpfsConfig.read(reader),
            MemoryConfig.read(reader),
            reader.get(Settings.CHANGES_KEPT),
            reader.get(Settings.COUNT_HEALTH),
            BehaviourConfig.repair(reader),
            LogConfig.read(reader),
            BackupConfig.read(reader, access, data, store == StoreKind.CQL),
            ContentBackupConfig.read(reader, access, data),
            replicated,
            store == StoreKind.REPLICATED
                ? ShardsConfig.ofMember(reader, access, replicated)
                : ShardsConfig.read(reader, access),
            NetworkConfig.read(reader),
            CqlStoreConfig.read(reader),
            FeedsConfig.read(reader, layers.feeds()),
            CachesConfig.read(reader, store),
            WebhooksConfig.read(reader, layers.environment()),
            LimitsConfig.readTracking(reader),
            reader.get(Settings.DENYLIST_FILES),
            reader.privateFiles(),
            reader.given(),
            reader.values());
    ListenerRules.check(config, reader);
    ListenerRules.checkDocuments(config, reader);
    GatewayConfig.check(config, reader);
    ReplicatedConfig.check(config, reader);
    ShardsConfig.check(config, reader);
    NetworkConfig.check(config, reader);
    if (reader.get(Settings.STORE_FORMAT) == Engine.FORMAT) {
      reader.wrong(
          Settings.STORE_FORMAT,
          "this version cannot keep format 4: back up the store and remove the key",
          "5");
    }
    if (!reader.mistakes().isEmpty()) {
      throw invalid(reader.mistakes());
    }
    return config;
  }

  private static ConfigValue.Members members(String yaml, String name) {
    try {
      return switch (YamlText.parse(yaml)) {
        case ConfigValue.Members members -> members;
        case ConfigValue.Nothing _ -> new ConfigValue.Members(Map.of(), 0);
        case ConfigValue.Text _, ConfigValue.Items _ ->
            throw invalid(
                List.of(
                    new ConfigMistake(
                        "",
                        "the file does not contain a map of keys to values",
                        "YAML such as \"data: ./pinfold-data\"",
                        name)));
      };
    } catch (YamlText.SyntaxException e) {
      String origin = e.line() == 0 ? name : name + ", line " + e.line();
      throw invalid(
          List.of(new ConfigMistake("", "cannot parse the file: " + e.getMessage(), "", origin)));
    }
  }

  /// Returns the enabled APIs.
  public List<Endpoint> endpoints() {
    return Stream.of(cluster.endpoint(), pinning.endpoint(), admin.endpoint(), ipfsProxy)
        .filter(Endpoint::enabled)
        .toList();
  }

  /// Returns the enabled listeners for clients: the APIs, MongoDB and the gateway.
  public List<Endpoint> listeners() {
    return Stream.concat(
            endpoints().stream(), Stream.of(mongodb, gateway.endpoint()).filter(Endpoint::enabled))
        .toList();
  }

  /// Returns the address on which Raft listens, or null unless this is a member or a shard node.
  public @Nullable ListenAddress clusterListen() {
    if (replicated != null) {
      return replicated.listen();
    }
    return shards == null ? null : new ListenAddress(shards.listenHost(), shards.self().port());
  }

  /// Reports each listener that would use the port of this node in a cluster.
  ///
  /// @param nodes the setting that lists the nodes
  /// @param self this node's entry in that list
  void checkClusterPort(ConfigReader reader, ListenAddress port, Setting<?> nodes, String self) {
    listeners().stream()
        .filter(endpoint -> endpoint.listen().overlaps(port))
        .forEach(endpoint ->
            reader.wrong(
                nodes,
                endpoint.api() + ".listen uses the same port as " + self,
                "a different port"));
  }

  private static ProblemException invalid(List<ConfigMistake> mistakes) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_CONFIGURATION,
                "The configuration is invalid.")
            .with(MISTAKES, mistakes));
  }

  /// Returns the environment variables that set a key.
  public static List<String> variables(Map<String, String> environment) {
    return Variables.found(environment);
  }

  /// Returns the configuration errors in a problem. Empty for other kinds of problem.
  public static List<ConfigMistake> mistakes(Problem problem) {
    return problem.details().get(MISTAKES) instanceof List<?> listed
        ? listed.stream()
            .filter(ConfigMistake.class::isInstance)
            .map(ConfigMistake.class::cast)
            .toList()
        : List.of();
  }

  /// Returns a YAML file with every key, its default and its description.
  public static String reference() {
    return Reference.print();
  }

  /// Returns this member's name, or null unless the store is replicated.
  public @Nullable String member() {
    return replicated == null ? null : replicated.name();
  }

  /// Returns the local directories of the backup and of its test restores.
  public List<Path> backupDirectories() {
    if (backup == null) {
      return List.of();
    }
    return backup.bucket() == null
        ? List.of(Path.of(backup.to()), backup.verifyIn())
        : List.of(backup.verifyIn());
  }

  /// Returns the local directories of the content backup and of Parquet feeds.
  public List<Path> contentAndFeedDirectories() {
    return Stream.concat(
            Stream.ofNullable(contentBackup)
                .filter(content -> content.bucket() == null)
                .map(ContentBackupConfig::to),
            feeds.all().stream()
                .filter(feed -> feed.to() == SinkKind.PARQUET && feed.bucket() == null)
                .map(FeedConfig::url))
        .map(Path::of)
        .distinct()
        .toList();
  }

  /// Returns the database directory, a subdirectory of the data directory.
  public Path databaseDirectory() {
    return databaseIn(data);
  }

  /// Returns the directory of a cluster member's Raft log.
  public Path memberDirectory() {
    return data.resolve("member");
  }

  /// Returns the database directory within a data directory.
  public static Path databaseIn(Path data) {
    return data.resolve(DATABASE);
  }

  /// Returns the options for opening the database.
  public DatabaseOptions database() {
    EngineOptions engine = EngineOptions.DEFAULT;
    return DatabaseOptions.DEFAULT.with(
        new EngineOptions(
            engine.values(),
            engine.idBytesMax(),
            engine.schemaNodesMax(),
            changesKept,
            engine.lockTimeout(),
            engine.triesMax(),
            new StoreOptions(memory.blockCacheBytes(), memory.writeBufferBytes())));
  }
}
