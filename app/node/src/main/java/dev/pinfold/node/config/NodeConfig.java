package dev.pinfold.node.config;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.ServiceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All that the operator can choose. [#reference] explains each key.
///
/// The command line counts more than the environment, which counts more than the file. Relative
/// paths begin at the file's directory if they stand in it, else at the working directory.
///
/// ```java
/// NodeConfig config = NodeConfig.read(Path.of("pinfold.yaml"), Map.of("log.level", "debug"));
/// ```
///
/// @param data the directory that everything is kept in
/// @param store where pins are kept
/// @param volumes what the data directory lies on
/// @param ipfsProxy where the IPFS daemon's API is offered with the cluster's pins
/// @param openToNetwork whether an API that everyone may use may be reached from other machines
/// @param hostNames by which clients reach APIs of this machine only that everyone may use
/// @param service how pins are handled
/// @param retry when a peer that failed is asked again
/// @param changesKept how many changes the feed keeps
/// @param backup null for none
/// @param replicated null unless the store is
/// @param shards null unless documents are kept in shards
/// @param cql ScyllaDB or Cassandra, if pins are kept there
/// @param privateFiles the files that secrets were read from
/// @param given what is not as by default, by its path, without secrets
public record NodeConfig(
    Path data,
    StoreKind store,
    VolumesConfig volumes,
    ClusterConfig cluster,
    PinningConfig pinning,
    AdminConfig admin,
    Endpoint ipfsProxy,
    Endpoint mongodb,
    boolean openToNetwork,
    List<String> hostNames,
    ServiceSettings service,
    RetryPolicy retry,
    LimitsConfig limits,
    IpfsConfig ipfs,
    MemoryConfig memory,
    long changesKept,
    LogConfig log,
    @Nullable BackupConfig backup,
    @Nullable ReplicatedConfig replicated,
    @Nullable ShardsConfig shards,
    CqlStoreConfig cql,
    FeedsConfig feeds,
    CachesConfig caches,
    List<Path> privateFiles,
    Map<String, String> given) {

  /// What the problem of a wrong configuration lists its mistakes under.
  public static final String MISTAKES = "mistakes";

  /// Where in the data directory the database is.
  public static final String DATABASE = "pins";

  /// Reads the configuration with the environment of this process.
  ///
  /// @param file null for none
  /// @param overrides values by path, in the form that environment variables have
  /// @throws ProblemException `invalid_configuration` with all [#mistakes], or
  ///     `configuration_unreadable`
  public static NodeConfig read(@Nullable Path file, Map<String, String> overrides) {
    return read(file, System.getenv(), overrides);
  }

  /// Reads the configuration.
  ///
  /// @param environment variables by name; those that are not Pinfold's do not matter
  public static NodeConfig read(
      @Nullable Path file, Map<String, String> environment, Map<String, String> overrides) {
    return parse(layers(file, environment, overrides));
  }

  /// Every key with the value that counts and who says so, without secrets.
  ///
  /// @throws ProblemException as [#read(Path, Map)] does
  public static String effective(@Nullable Path file, Map<String, String> overrides) {
    return effective(file, System.getenv(), overrides);
  }

  static String effective(
      @Nullable Path file, Map<String, String> environment, Map<String, String> overrides) {
    ConfigLayers layers = layers(file, environment, overrides);
    parse(layers);
    return EffectiveConfig.print(layers);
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
    } catch (UnsuitableValueException e) {
      throw unreadable(file, e.wrong(), null);
    } catch (IOException e) {
      throw unreadable(
          file, Files.exists(file) ? e.getClass().getSimpleName() : "there is no such file", e);
    }
  }

  static ProblemException unreadable(Path file, String reason, @Nullable IOException cause) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                "configuration_unreadable",
                "The configuration file cannot be read.")
            .with("file", file.toString())
            .with("reason", reason),
        cause);
  }

  /// Reads a configuration that is a text.
  ///
  /// @param name of the text, to tell where a mistake is
  /// @param base the directory that relative paths in the text begin at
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
            reader.get(Settings.OPEN_TO_NETWORK),
            reader.get(Settings.HOST_NAMES),
            BehaviourConfig.service(reader),
            BehaviourConfig.retry(reader),
            LimitsConfig.read(reader),
            IpfsConfig.read(reader),
            MemoryConfig.read(reader),
            reader.get(Settings.CHANGES_KEPT),
            LogConfig.read(reader),
            BackupConfig.read(reader, data, store),
            ReplicatedConfig.read(reader, store),
            ShardsConfig.read(reader, store),
            CqlStoreConfig.read(reader),
            FeedsConfig.read(reader, layers.feeds()),
            CachesConfig.read(reader, store),
            reader.privateFiles(),
            reader.given());
    ListenerRules.check(config, reader);
    ListenerRules.checkDocuments(config, reader);
    ReplicatedConfig.check(config, reader);
    ShardsConfig.check(config, reader);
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
                        "the file does not hold keys with values",
                        "YAML such as \"data: ./pinfold-data\"",
                        name)));
      };
    } catch (YamlText.SyntaxException e) {
      String origin = e.line() == 0 ? name : name + ", line " + e.line();
      throw invalid(
          List.of(new ConfigMistake("", "the file cannot be read: " + e.getMessage(), "", origin)));
    }
  }

  /// The APIs that are offered.
  public List<Endpoint> endpoints() {
    return Stream.of(cluster.endpoint(), pinning.endpoint(), admin.endpoint(), ipfsProxy)
        .filter(Endpoint::enabled)
        .toList();
  }

  private static ProblemException invalid(List<ConfigMistake> mistakes) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, "invalid_configuration", "The configuration has mistakes.")
            .with(MISTAKES, mistakes));
  }

  /// The variables of an environment that set a key.
  public static List<String> variables(Map<String, String> environment) {
    return Variables.found(environment);
  }

  /// The mistakes that a problem lists; none if it is about something else.
  public static List<ConfigMistake> mistakes(Problem problem) {
    return problem.details().get(MISTAKES) instanceof List<?> listed
        ? listed.stream()
            .filter(ConfigMistake.class::isInstance)
            .map(ConfigMistake.class::cast)
            .toList()
        : List.of();
  }

  /// A file with every key, its default, and what it does.
  public static String reference() {
    return Reference.print();
  }

  /// Where the database is. The directory of data has room for other things beside it.
  public Path databaseDirectory() {
    return databaseIn(data);
  }

  /// Where a member of a cluster has its log.
  public Path memberDirectory() {
    return data.resolve("member");
  }

  /// Where the database is in a data directory.
  public static Path databaseIn(Path data) {
    return data.resolve(DATABASE);
  }

  /// How the database is opened.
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
