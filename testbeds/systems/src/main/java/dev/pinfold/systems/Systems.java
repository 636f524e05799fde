package dev.pinfold.systems;

import static dev.pinfold.systems.Installed.words;

import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Starts external systems with fsync enabled. The `fillable` parameter gives a system its own file
/// system, which a test can fill.
public final class Systems {
  /// Of the user `pinfold` in PostgreSQL, ClickHouse and Algolia, and of Redis.
  public static final String SECRET = "a-secret:of/the@system";

  private static final String JAVA_HOME = System.getProperty("java.home");

  /// Tests run without the optimizing compiler, and then so do their short-lived systems.
  /// Benchmarks keep each system's defaults.
  private static final List<String> JVM_OPTIONS =
      ManagementFactory.getRuntimeMXBean().getInputArguments().contains("-XX:TieredStopAtLevel=1")
          ? List.of(
              "-XX:TieredStopAtLevel=1",
              "-XX:ReservedCodeCacheSize=240m",
              "-XX:-UseG1GC",
              "-XX:+UseSerialGC",
              "-XX:-AlwaysPreTouch",
              "-Xverify:none")
          : List.of();

  private Systems() {}

  /// Installs the packages of `etc/locks/NAME.conda.lock`, and returns the directory of their
  /// programs.
  public static Path lockedPrograms(String name) throws IOException {
    return Installed.conda(name).resolve("bin");
  }

  /// A command as a user without rights, who gets the system's directory.
  private static List<String> unprivileged(SystemProcess system, Object... command)
      throws IOException {
    if (!SystemProcess.IS_ROOT) {
      return words(command);
    }
    Installed.run(words("chown", "-R", "nobody", system.home()));
    return Stream.concat(
            Stream.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"),
            words(command).stream())
        .toList();
  }

  private static Path resource(SystemProcess system, String name) throws IOException {
    try (InputStream bytes = Systems.class.getResourceAsStream(name)) {
      return Files.write(system.home().resolve(name), Objects.requireNonNull(bytes).readAllBytes());
    }
  }

  public static SystemProcess openSearch(boolean fillable) throws IOException {
    Path installed = Installed.conda("opensearch").resolve("libexec/opensearch");
    SystemProcess system = new SystemProcess(fillable);
    Path home = system.home().resolve("opensearch");
    Installed.run(words("cp", "-rL", installed, home));
    Files.createDirectories(home.resolve("plugins"));

    return system.run(
        "indices into cluster_state",
        unprivileged(
            system,
            "env",
            "OPENSEARCH_JAVA_HOME=" + JAVA_HOME,
            "OPENSEARCH_JAVA_OPTS=" + String.join(" ", JVM_OPTIONS),
            "OPENSEARCH_TMPDIR=" + system.home(),
            home.resolve("bin/opensearch"),
            "-Ediscovery.type=single-node",
            "-Enetwork.host=127.0.0.1",
            "-Ehttp.port=" + system.port(),
            "-Etransport.port=" + Ports.free(),
            "-Epath.data=" + system.data(),
            "-Ecluster.routing.allocation.disk.threshold_enabled=false"));
  }

  /// Starts Elastic's distribution for integration tests. It lacks the module `analysis-common`, so
  /// a plugin registers Lucene's `ngram` tokenizer instead.
  public static SystemProcess elasticsearch(boolean fillable) throws IOException {
    String version = "8.19.4";
    Path installed =
        Installed.mavenZip(
            "org.elasticsearch.distribution.integ-test-zip", "elasticsearch", version);
    SystemProcess system = new SystemProcess(fillable);
    Path home = system.home().resolve("elasticsearch");
    Installed.run(words("cp", "-r", installed.resolve("elasticsearch-" + version), home));

    Path plugin = Files.createDirectory(home.resolve("plugins/ngram"));
    Path classes = system.home().resolve("classes");
    Path source =
        Files.move(resource(system, "NGramPlugin"), system.home().resolve("NGramPlugin.java"));
    Installed.run(
        words(
            JAVA_HOME + "/bin/javac",
            "--release",
            21,
            "-cp",
            home + "/lib/*",
            "-d",
            classes,
            source));
    Installed.run(
        words(JAVA_HOME + "/bin/jar", "-cf", plugin.resolve("ngram.jar"), "-C", classes, "."));
    Files.writeString(
        plugin.resolve("plugin-descriptor.properties"),
        """
        name=ngram
        description=The ngram tokenizer
        version=1
        classname=ngram.NGramPlugin
        java.version=21
        elasticsearch.version=%s
        """
            .formatted(version));

    // The temporary directory must not contain the installation.
    Path temporary = Files.createDirectory(system.home().resolve("tmp"));
    return system.run(
        "indices into cluster_state",
        unprivileged(
            system,
            "env",
            "ES_JAVA_HOME=" + JAVA_HOME,
            "ES_JAVA_OPTS=-Xms1g -Xmx1g " + String.join(" ", JVM_OPTIONS),
            "CLI_JAVA_OPTS=-XX:TieredStopAtLevel=1",
            "ES_TMPDIR=" + temporary,
            home.resolve("bin/elasticsearch"),
            "-Ediscovery.type=single-node",
            "-Enetwork.host=127.0.0.1",
            "-Ehttp.port=" + system.port(),
            "-Etransport.port=" + Ports.free(),
            "-Epath.data=" + system.data(),
            "-Expack.security.enabled=false",
            "-Eaction.destructive_requires_name=false",
            "-Ecluster.routing.allocation.disk.threshold_enabled=false"));
  }

  /// The engine of ClickHouse behind an HTTP front of the tests.
  public static SystemProcess clickHouse(boolean fillable) throws IOException {
    Path modules = Installed.npm("chdb");
    SystemProcess system = new SystemProcess(fillable);
    return system.run(
        "ready",
        words(
            "env",
            "NODE_PATH=" + modules,
            "node",
            resource(system, "clickhouse.cjs"),
            system.port(),
            system.data(),
            SECRET));
  }

  /// Starts MinIO with the bucket `pins`. Its home has the AWS credentials file `credentials`.
  public static SystemProcess minio() throws IOException {
    Path program = minioProgram();
    SystemProcess system = new SystemProcess(false);
    Files.createDirectories(system.data().resolve("pins"));
    Files.writeString(
        system.home().resolve("credentials"),
        "[default]\naws_access_key_id = pinfold\naws_secret_access_key = " + SECRET + "\n");
    return system.run(
        "API:",
        words(
            "env",
            "MINIO_ROOT_USER=pinfold",
            "MINIO_ROOT_PASSWORD=" + SECRET,
            "MINIO_UPDATE=off",
            "MINIO_BROWSER=off",
            program,
            "server",
            "--address=127.0.0.1:" + system.port(),
            "--certs-dir=" + system.home().resolve("certs"),
            system.data()));
  }

  /// A stand-in: Algolia runs nowhere but at Algolia.
  public static SystemProcess algolia(boolean fillable) throws IOException {
    SystemProcess system = new SystemProcess(fillable);
    return system.run(
        "ready",
        words("node", resource(system, "algolia.cjs"), system.port(), system.data(), SECRET));
  }

  /// The BigQuery emulator bqemulator. It accepts any credentials.
  public static SystemProcess bigQuery(boolean fillable) throws IOException {
    Path python = Installed.pip("bqemulator");
    SystemProcess system = new SystemProcess(fillable);
    return system.run(
        "rest.listen",
        words(
            "env",
            "HOME=" + system.home(),
            python,
            resource(system, "run-bqemulator.py"),
            system.port(),
            Ports.free(),
            system.data()));
  }

  /// The Snowflake emulator fakesnow. It accepts any credentials, and creates the database and
  /// schema that a client names.
  public static SystemProcess snowflake(boolean fillable) throws IOException {
    Path python = Installed.pip("fakesnow");
    SystemProcess system = new SystemProcess(fillable);
    return system.run(
        "Uvicorn running",
        words(
            "env",
            "TMPDIR=" + system.home(),
            "SNOWFLAKE_DISABLE_PLATFORM_DETECTION=true",
            python,
            resource(system, "run-fakesnow.py"),
            system.port(),
            system.data()));
  }

  public static SystemProcess postgres(boolean fillable) throws IOException {
    SystemProcess system = new SystemProcess(fillable);
    Path home = system.home().resolve("postgres");
    Path cluster = system.data().resolve("cluster");
    // It finds its files only where it was installed, and its user cannot read the cache.
    Installed.condaInto("postgresql", home);
    Path password = Files.writeString(system.home().resolve("password"), SECRET);
    Installed.run(
        unprivileged(
            system,
            home.resolve("bin/initdb"),
            "-U",
            "pinfold",
            "--pwfile",
            password,
            "-A",
            "scram-sha-256",
            "-E",
            "UTF8",
            "--no-locale",
            "--no-sync",
            cluster));
    return system.run(
        "ready to accept connections",
        unprivileged(
            system,
            home.resolve("bin/postgres"),
            "-D",
            cluster,
            "-h",
            "127.0.0.1",
            "-p",
            system.port(),
            "-k",
            ""));
  }

  /// Starts the PgBouncer of this machine in transaction mode, with one connection to PostgreSQL
  /// for each user. It resets that connection after every transaction.
  public static SystemProcess pgBouncer(SystemProcess postgres, String user) throws IOException {
    SystemProcess system = new SystemProcess(false);
    Path users =
        Files.writeString(
            system.home().resolve("users"), "\"%s\" \"%s\"\n".formatted(user, SECRET));
    Path settings =
        Files.writeString(
            system.home().resolve("pgbouncer.ini"),
            """
            [databases]
            postgres = host=127.0.0.1 port=%d
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = %d
            unix_socket_dir =
            auth_type = scram-sha-256
            auth_file = %s
            pool_mode = transaction
            default_pool_size = 1
            server_reset_query_always = 1
            """
                .formatted(postgres.port(), system.port(), users));
    return system.run("process up", unprivileged(system, "/usr/sbin/pgbouncer", settings));
  }

  /// Starts a MongoDB router for the replica set `config`.
  public static SystemProcess mongos(SystemProcess config) throws IOException {
    Path program = Installed.conda("mongodb").resolve("bin/mongos");
    SystemProcess system = new SystemProcess(false);
    return system.run(
        "Waiting for connections",
        words(
            program,
            "--bind_ip",
            "127.0.0.1",
            "--port",
            system.port(),
            "--nounixsocket",
            "--configdb",
            "config/127.0.0.1:" + config.port()));
  }

  public static SystemProcess mongo(boolean fillable) throws IOException {
    // The journal is preallocated, so only a checkpoint notices a full disk.
    return mongo(fillable, fillable ? List.of("--syncdelay", "2") : List.of());
  }

  public static SystemProcess mongo(boolean fillable, List<String> options) throws IOException {
    Path program = Installed.conda("mongodb").resolve("bin/mongod");
    SystemProcess system = new SystemProcess(fillable);
    return system.run(
        "Waiting for connections",
        words(
            program,
            "--bind_ip",
            "127.0.0.1",
            "--port",
            system.port(),
            "--dbpath",
            system.data(),
            "--nounixsocket",
            "--wiredTigerCacheSizeGB",
            1,
            options));
  }

  /// Returns the path of one of MongoDB's database tools, such as `mongodump`.
  public static String mongoTool(String name) throws IOException {
    return Installed.conda("mongo-tools").resolve("bin").resolve(name).toString();
  }

  /// Returns the `minio` program, or skips the calling test if it is not available.
  public static Path minioProgram() throws IOException {
    return Installed.program("minio", "minio");
  }

  public static SystemProcess neo4j(boolean fillable) throws IOException {
    Path libraries = Installed.maven("org.neo4j", "neo4j", "2026.08.1");
    SystemProcess system = new SystemProcess(fillable);
    return system.run(
        "ready",
        words(
            JAVA_HOME + "/bin/java",
            "-Xmx1500m",
            JVM_OPTIONS,
            "-XX:+UseSerialGC",
            "-cp",
            libraries + "/*",
            "--source",
            25,
            resource(system, "Neo4jServer"),
            system.port(),
            system.data()));
  }

  /// One that keeps nothing on disk.
  public static SystemProcess redis(String... options) throws IOException {
    Path program = Installed.conda("redis").resolve("bin/redis-server");
    SystemProcess system = new SystemProcess(false);
    return system.run(
        "Ready to accept",
        words(
            program,
            "--bind",
            "127.0.0.1",
            "--port",
            system.port(),
            "--save",
            "",
            "--requirepass",
            SECRET,
            "--masterauth",
            SECRET,
            List.of(options)));
  }

  /// Starts a Sentinel without a password, which alone decides on failovers of the service `main`.
  public static SystemProcess redisSentinel(SystemProcess primary) throws IOException {
    Path program = Installed.conda("redis").resolve("bin/redis-server");
    SystemProcess system = new SystemProcess(false);
    Path settings =
        Files.writeString(
            system.home().resolve("sentinel.conf"),
            """
            bind 127.0.0.1
            port %d
            sentinel monitor main 127.0.0.1 %d 1
            sentinel auth-pass main %s
            sentinel down-after-milliseconds main 2000
            sentinel failover-timeout main 10000
            """
                .formatted(system.port(), primary.port(), SECRET));
    return system.run("+slave", words(program, settings, "--sentinel"));
  }

  /// Varnish of this machine, which needs its modules.
  public static SystemProcess varnish(String vcl) throws IOException {
    SystemProcess system = new SystemProcess(false);
    Path file = Files.writeString(system.home().resolve("pinfold.vcl"), vcl);
    return system.run(
        "Child starts",
        words(
            "/usr/sbin/varnishd",
            "-j",
            "none",
            "-F",
            "-T",
            "none",
            "-n",
            system.data(),
            "-a",
            "127.0.0.1:" + system.port(),
            "-f",
            file));
  }

  /// Starts the nginx of this machine. Relative paths refer to its home.
  ///
  /// @param http the contents of the `http` block, in which `PORT` stands for its port
  public static SystemProcess nginx(String http) throws IOException {
    SystemProcess system = new SystemProcess(false);
    Path file =
        Files.writeString(
            system.home().resolve("nginx.conf"),
            """
            daemon off; master_process off; pid nginx.pid; error_log stderr notice; events {}
            http {
            access_log off; client_body_temp_path body; proxy_temp_path proxy;
            fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
            %s
            }
            """
                .formatted(http.replace("PORT", "" + system.port())));
    return system.run("event method", words("/usr/sbin/nginx", "-p", system.home(), "-c", file));
  }
}
