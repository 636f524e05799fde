package dev.pinfold.node.config;

import dev.pinfold.base.access.Network;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.model.Priority;
import dev.pinfold.node.config.value.ClassesType;
import dev.pinfold.node.config.value.CredentialsType;
import dev.pinfold.node.config.value.LogFormat;
import dev.pinfold.node.config.value.LogLevel;
import dev.pinfold.node.config.value.Secret;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.SettingGroup;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.config.value.ValueTypes;
import dev.pinfold.pins.StorageClass;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Defines all configuration keys, in the order of the reference.
final class Settings {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final long REPLICATION_MAX = 10_000;

  private static final SettingGroup KEYS = new SettingGroup("");

  private Settings() {}

  private static EndpointSettings endpoint(String api, String listen) {
    return endpoint(api, "true", listen);
  }

  private static EndpointSettings endpoint(String api, String enabled, String listen) {
    return new EndpointSettings(
        api,
        KEYS.define(api + ".enabled", ValueTypes.flag(), enabled, "Enable this listener."),
        KEYS.define(
            api + ".listen",
            ValueTypes.address(),
            listen,
            "Address to listen on. Port 0 selects any free port."),
        KEYS.define(
            api + ".tls.certificate-file",
            ValueTypes.protecting(ValueTypes.file()),
            "null",
            "PEM file with the TLS certificate and its chain. null disables TLS."),
        KEYS.define(
            api + ".tls.key-file",
            ValueTypes.protecting(ValueTypes.file()),
            "null",
            "PEM file with the certificate's unencrypted private key."),
        api.equals("mongodb")
            ? null
            : KEYS.define(
                api + ".plaintext",
                ValueTypes.flag(),
                "false",
                "Allow plain HTTP on an address that other machines can reach, for example behind"
                    + " a proxy that terminates TLS. Anyone on that network can read the"
                    + " credentials."));
  }

  static final Setting<Path> DATA =
      KEYS.define(
          "data",
          ValueTypes.path(),
          "./pinfold-data",
          "Data directory. It is created if it does not exist.");

  static final Setting<StoreKind> STORE =
      KEYS.define(
          "store",
          ValueTypes.choice(StoreKind.class),
          "embedded",
          "Pin store. embedded uses the data directory. cql uses ScyllaDB or Cassandra, which"
              + " several nodes can share. replicated keeps a replica in the data directory"
              + " of each cluster member, for high availability.");
  static final Setting<Long> STORE_FORMAT =
      KEYS.define(
          "store-format",
          ValueTypes.number(Engine.FORMAT, Engine.FORMAT_ARRAYS),
          "5",
          "Has no effect, because every store is upgraded when a server opens it. A server does not"
              + " start with the value 4.");

  static final Setting<@Nullable Path> VOLUMES_FILE =
      KEYS.define(
          "volumes.file",
          ValueTypes.optional(ValueTypes.file()),
          "null",
          "Volumes file, if the data directory is the mount point of a ZFS dataset. null"
              + " treats it as a plain directory.");
  static final Setting<@Nullable String> VOLUMES_SHARD =
      KEYS.define(
          "volumes.shard",
          ValueTypes.optional(ValueTypes.shard()),
          "null",
          "This server's shard in the volumes file. null if the file has only one.");

  // ---- cluster

  static final EndpointSettings CLUSTER = endpoint("cluster", "127.0.0.1:9094");
  static final Setting<@Nullable Map<String, Secret>> CLUSTER_CREDENTIALS =
      KEYS.define(
          "cluster.credentials",
          ValueTypes.protecting(new CredentialsType(true)),
          "null",
          "Users and passwords for basic authentication. Each user acts as the owner with the"
              + " same name. null disables authentication.");
  static final Setting<@Nullable Path> CLUSTER_CREDENTIALS_FILE =
      KEYS.define(
          "cluster.credentials-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "YAML or JSON file with users and passwords. An alternative to cluster.credentials.");
  static final Setting<String> CLUSTER_OWNER =
      KEYS.define(
          "cluster.owner",
          ValueTypes.owner(),
          "cluster",
          "Owner of the pins that are created without credentials.");
  static final Setting<Boolean> CLUSTER_SHARED_OWNER =
      KEYS.define(
          "cluster.shared-owner",
          ValueTypes.flag(),
          "false",
          "Let every user with a password act as cluster.owner, so that all users share one"
              + " pinset, as in IPFS Cluster.");

  static final Setting<List<String>> CLUSTER_OPERATORS =
      KEYS.define(
          "cluster.operators",
          ValueTypes.list(ValueTypes.matching(Pattern.compile(".+"), "a user name", "a user name")),
          "[]",
          "Users of the IPFS Cluster API and the IPFS proxy who see the pins of all owners and"
              + " control peers and the daemon. A user who acts as cluster.owner is always an"
              + " operator. Other users see only their own pins.");

  static final Setting<List<String>> CLUSTER_READ_ONLY_USERS =
      KEYS.define(
          "cluster.read-only-users",
          ValueTypes.list(ValueTypes.matching(Pattern.compile(".+"), "a user name", "a user name")),
          "[]",
          "Users of the IPFS Cluster API who may only read, also on the IPFS proxy and the Pinning"
              + " Service API.");

  static final Setting<List<String>> CLUSTER_CORS_ORIGINS =
      KEYS.define(
          "cluster.cors-origins",
          ValueTypes.list(ValueTypes.origin()),
          "[\"*\"]",
          "Origins that may call this API from a browser (CORS).");

  static final Setting<List<String>> CLUSTER_CORS_METHODS =
      KEYS.define(
          "cluster.cors-methods",
          ValueTypes.list(ValueTypes.httpToken()),
          "[GET]",
          "HTTP methods that those origins may use.");

  static final Setting<List<String>> CLUSTER_CORS_HEADERS =
      KEYS.define(
          "cluster.cors-headers",
          ValueTypes.list(ValueTypes.httpToken()),
          "[]",
          "Request headers that those origins may send, such as Authorization.");

  // ---- pinning

  static final EndpointSettings PINNING = endpoint("pinning", "127.0.0.1:9097");
  static final Setting<@Nullable Path> PINNING_CREDENTIALS_FILE =
      KEYS.define(
          "pinning.credentials-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "YAML or JSON file with users and passwords that this API accepts in addition to"
              + " tokens, as IPFS Cluster does. null accepts only tokens.");

  static final Setting<Boolean> PINNING_ANONYMOUS =
      KEYS.define(
          "pinning.anonymous",
          ValueTypes.flag(),
          "false",
          "Let requests without credentials act as cluster.owner, like an IPFS Cluster without"
              + " credentials. A placeholder in place of a token counts as no credentials.");

  static final Setting<Boolean> PINNING_OWNER_API =
      KEYS.define(
          "pinning.owner-api",
          ValueTypes.flag(),
          "true",
          "Also serve the console and the owners' routes of the admin API on this port. They"
              + " accept only an owner's token or a signed URL.");
  static final Setting<@Nullable URI> PINNING_URL =
      KEYS.define(
          "pinning.url",
          ValueTypes.optional(ValueTypes.httpUri()),
          "null",
          "Public URL of this port, as owners reach it. The console shows it, and signed upload"
              + " URLs start with it.");

  static final Setting<List<String>> PINNING_DELEGATES =
      KEYS.define(
          "pinning.delegates",
          ValueTypes.list(ValueTypes.peerAddress()),
          "[]",
          "IPFS peers that clients should connect to so that content transfers sooner. If"
              + " empty, the peers allocated to the pin are returned.");
  static final Setting<List<String>> PINNING_CORS_ORIGINS =
      KEYS.define(
          "pinning.cors-origins",
          ValueTypes.list(ValueTypes.origin()),
          "[]",
          "Origins that may call this port from a browser (CORS). They still need a token."
              + " \"*\" allows all origins. Signed upload URLs work from any origin.");
  static final Setting<Priority> PINNING_HIGHEST_PRIORITY =
      KEYS.define(
          "pinning.highest-priority",
          ValueTypes.choice(Priority.class),
          "normal",
          "Highest pin priority that owners may request. Higher priorities delay the pins of"
              + " other owners.");

  // ---- admin

  static final EndpointSettings ADMIN = endpoint("admin", "127.0.0.1:9096");
  static final Setting<@Nullable Path> ADMIN_TOKEN_FILE =
      KEYS.define(
          "admin.token-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "File with the bearer token for the admin API. null disables authentication.");

  static final Setting<@Nullable Path> ADMIN_JOIN_TOKEN_FILE =
      KEYS.define(
          "admin.join-token-file",
          ValueTypes.optional(ValueTypes.file()),
          "null",
          "File with a secret of at least 32 characters that agents can use as a join token. It allows"
              + " only enrolling new peers, and expires 24 hours after a server first loads it.");

  static final Setting<@Nullable URI> ADMIN_URL =
      KEYS.define(
          "admin.url",
          ValueTypes.optional(ValueTypes.httpUri()),
          "null",
          "Public URL of the admin API behind a reverse proxy. The other APIs use it to link"
              + " to the console.");

  static final Setting<Duration> ADMIN_EVENTS_KEPT =
      KEYS.define(
          "admin.events-kept",
          ValueTypes.duration(HOUR, DAY.multipliedBy(3_650)),
          "90d",
          "Retention of audit events, which record who changed owners, tokens, quotas and"
              + " whole pinsets.");

  // ---- the proxy

  static final EndpointSettings IPFS_PROXY = endpoint("ipfs-proxy", "false", "127.0.0.1:9095");

  static final EndpointSettings MONGODB = endpoint("mongodb", "false", "127.0.0.1:27017");

  static final Setting<Boolean> OPEN_TO_NETWORK =
      KEYS.define(
          "open-to-network",
          ValueTypes.flag(),
          "false",
          "Allow an API without authentication to listen on an address that other machines"
              + " can reach, and to accept requests that a proxy has forwarded.");

  static final Setting<List<String>> HOST_NAMES =
      KEYS.define(
          "host-names",
          ValueTypes.list(ValueTypes.hostName()),
          "[]",
          "Host names that an unauthenticated API on a loopback address accepts in addition"
              + " to IP addresses and localhost, such as aliases in the hosts file."
              + " Other names are rejected to prevent DNS rebinding attacks.");

  static final Setting<List<Network>> TRUSTED_PROXIES =
      KEYS.define(
          "trusted-proxies",
          ValueTypes.list(ValueTypes.network()),
          "[]",
          "Reverse proxies whose X-Forwarded-For header gives the client's address, for tokens that"
              + " are limited to source networks.");

  // ---- behaviour

  static final Setting<Long> REPLICATION_MIN =
      KEYS.define(
          "replication.min",
          ValueTypes.number(-1, REPLICATION_MAX),
          "-1",
          "Minimum replication factor: the number of peers that must store a pin. -1 means"
              + " all peers and must then be set in both keys.");
  static final Setting<Long> REPLICATION_MAX_PEERS =
      KEYS.define(
          "replication.max",
          ValueTypes.number(-1, REPLICATION_MAX),
          "-1",
          "Maximum replication factor: the number of peers that should store a pin.");
  static final Setting<List<String>> ALLOCATE_BY =
      KEYS.define(
          "allocate-by",
          ValueTypes.list(ValueTypes.tag()),
          "[]",
          "Peer tags across which the replicas of a pin are spread, most important first."
              + " Within a tag value, peers with the most free space are preferred.");
  static final Setting<Map<String, StorageClass>> CLASSES =
      KEYS.define(
          "classes",
          new ClassesType(),
          "{}",
          "Storage classes by name. A pin of a class is stored only on peers with all of its tags."
              + " A class can override the default replication factors and allocate-by.");
  static final Setting<List<String>> ALLOCATE_ONLY_TO =
      KEYS.define(
          "allocate-only-to",
          ValueTypes.list(ValueTypes.peerId()),
          "[]",
          "IDs of the only peers that are chosen for pins with a replication factor. If empty,"
              + " any peer can be chosen. Pins on all peers are not affected.");

  static final Setting<List<String>> ALLOCATE_NEVER_TO =
      KEYS.define(
          "allocate-never-to",
          ValueTypes.list(ValueTypes.peerId()),
          "[]",
          "IDs of peers that are never chosen for pins with a replication factor. They keep"
              + " their current pins, and receive pins on all peers.");

  static final Setting<Duration> HEARTBEAT =
      KEYS.define(
          "heartbeat",
          ValueTypes.duration(SECOND, HOUR),
          "10s",
          "Interval between peer heartbeats. A peer is considered down after three missed"
              + " heartbeats.");
  static final Setting<Duration> REALLOCATE_AFTER =
      KEYS.define(
          "reallocate-after",
          ValueTypes.duration(Duration.ZERO, DAY.multipliedBy(365)),
          "30m",
          "How long a peer may be down before its pins are reallocated to other peers. 0s"
              + " disables reallocation. The default is at least three heartbeats.");
  static final Setting<Long> GC_WATERMARK =
      KEYS.define(
          "gc.watermark",
          ValueTypes.number(0, 100),
          "0",
          "Percentage of used space from which a peer collects garbage, one peer at a time. 0"
              + " disables scheduled collection.");
  static final Setting<Duration> LEASE =
      KEYS.define(
          "lease",
          ValueTypes.duration(SECOND, DAY),
          "5m",
          "How long a peer may report nothing about an assigned pin before the work is handed"
              + " out again.");
  static final Setting<Duration> OPERATIONS_KEPT =
      KEYS.define(
          "operations-kept",
          ValueTypes.duration(Duration.ofMinutes(1), DAY.multipliedBy(365)),
          "7d",
          "How long idempotency keys are remembered, so that a repeated operation is applied"
              + " only once.");

  static final Setting<Long> REPAIR_TRANSFERS =
      KEYS.define(
          "repair.transfers",
          ValueTypes.number(1, 1_000),
          "128",
          "Maximum number of repair copies that are queued or running on one peer. Drains and"
              + " rebalancing use half of it.");
  static final Setting<Long> REPAIR_BYTES =
      KEYS.define(
          "repair.bytes",
          ValueTypes.size(1, 1L << 50),
          "4GiB",
          "Maximum size of the repair copies that are queued or running on one peer. A larger pin"
              + " is copied alone.");
  static final Setting<Long> REPAIR_SUSPEND_PERCENT =
      KEYS.define(
          "repair.suspend-percent",
          ValueTypes.number(0, 100),
          "25",
          "Reallocation is suspended while more than this percentage of the peers, and at least"
              + " three, are down. 100 disables the suspension.");

  static final Setting<Duration> RETRY_FIRST =
      KEYS.define(
          "retry.first",
          ValueTypes.duration(SECOND, DAY),
          "10s",
          "Backoff after the first failure. It doubles with each further failure.");
  static final Setting<Duration> RETRY_LONGEST =
      KEYS.define(
          "retry.longest",
          ValueTypes.duration(SECOND, DAY.multipliedBy(30)),
          "1h",
          "Maximum backoff between two attempts.");
  static final Setting<Long> RETRY_ATTEMPTS =
      KEYS.define(
          "retry.attempts",
          ValueTypes.number(1, 1_000_000),
          "20",
          "Number of failed attempts after which a peer stops retrying until the pin is"
              + " recovered manually.");

  // ---- limits

  static final Setting<Long> LIMITS_BODY_BYTES =
      KEYS.define(
          "limits.body-bytes",
          ValueTypes.size(1_024, 1 << 30),
          "1MiB",
          "Maximum size of a request body. It does not limit the total size of bodies that"
              + " are streamed line by line.");
  static final Setting<Long> LIMITS_HEADER_BYTES =
      KEYS.define(
          "limits.header-bytes",
          ValueTypes.size(1_024, 1 << 20),
          "4KiB",
          "Maximum size of the request line and headers. As in IPFS Cluster, 4 KiB more are"
              + " tolerated.");
  static final Setting<Long> LIMITS_REQUESTS_IN_FLIGHT =
      KEYS.define(
          "limits.requests-in-flight",
          ValueTypes.number(1, 1_000_000),
          "1024",
          "Maximum number of concurrent requests per API. One owner may use half of them."
              + " Further requests receive status 503.");
  static final Setting<Duration> LIMITS_QUEUE_TIMEOUT =
      KEYS.define(
          "limits.queue-timeout",
          ValueTypes.duration(Duration.ZERO, HOUR),
          "100ms",
          "How long a request may wait on an overloaded server before it receives status 503."
              + " With 0s, it waits without a limit.");
  static final Setting<Long> LIMITS_CONNECTIONS =
      KEYS.define(
          "limits.connections",
          ValueTypes.number(1, 1_000_000),
          "4096",
          "Maximum number of connections per API. At the limit, idle and slow connections are"
              + " closed to admit new ones.");
  static final Setting<Duration> LIMITS_HEAD_TIMEOUT =
      KEYS.define(
          "limits.head-timeout",
          ValueTypes.duration(Duration.ofMillis(100), HOUR),
          "5s",
          "Timeout for receiving the request headers.");
  static final Setting<Duration> LIMITS_READ_TIMEOUT =
      KEYS.define(
          "limits.read-timeout",
          ValueTypes.duration(Duration.ofMillis(100), DAY),
          "1m",
          "Timeout for receiving a request body, or one line of a streamed body.");
  static final Setting<Duration> LIMITS_WRITE_TIMEOUT =
      KEYS.define(
          "limits.write-timeout",
          ValueTypes.duration(Duration.ofMillis(100), DAY),
          "1m",
          "How long a client may read nothing of a response before it is disconnected.");
  static final Setting<Duration> LIMITS_IDLE_TIMEOUT =
      KEYS.define(
          "limits.idle-timeout",
          ValueTypes.duration(Duration.ofMillis(100), DAY),
          "2m",
          "How long a connection may be idle between requests.");

  // ---- IPFS, memory, logging and search

  static final Setting<@Nullable URI> IPFS_ADD_API =
      KEYS.define(
          "ipfs.add-api",
          ValueTypes.optional(ValueTypes.httpUriOrSocket()),
          "null",
          "RPC API of an IPFS daemon, such as http://127.0.0.1:5001 or /unix/run/ipfs.sock."
              + " The cluster API uses it to add content, resolve paths and collect garbage. With null, those calls"
              + " are rejected.");
  static final Setting<@Nullable String> IPFS_LOCAL_PEER =
      KEYS.define(
          "ipfs.local-peer",
          ValueTypes.optional(ValueTypes.peer()),
          "null",
          "ID or name of the peer that GET /id and local=true refer to in the cluster API. With"
              + " null, they refer to the peer whose daemon is ipfs.add-api.");
  static final Setting<@Nullable URI> IPFS_GATEWAY_URL =
      KEYS.define(
          "ipfs.gateway-url",
          ValueTypes.optional(ValueTypes.httpUri()),
          "null",
          "Base URL of an IPFS gateway, such as https://ipfs.example.org, for links to uploaded"
              + " content. The server never contacts it.");
  static final Setting<@Nullable Long> IPFS_SPOOL_BYTES =
      KEYS.define(
          "ipfs.spool-bytes",
          ValueTypes.optional(ValueTypes.size(1L << 20, 1L << 50)),
          "null",
          "Disk budget for uploads in progress, in the data directory. One owner can use three"
              + " quarters of it. The budget is at most half of the free disk space, also with null.");
  static final Setting<@Nullable Path> IPFS_ADD_AUTHORIZATION_FILE =
      KEYS.define(
          "ipfs.add-authorization-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "File with an AuthSecret from that daemon's API.Authorizations, such as"
              + " bearer:TOKEN or basic:USER:PASSWORD. null if the daemon needs no"
              + " authentication.");

  static final Setting<Long> MEMORY_BLOCK_CACHE =
      KEYS.define(
          "memory.block-cache",
          ValueTypes.size(8L << 20, 1L << 44),
          "256MiB",
          "Size of the block cache. A larger cache speeds up reads.");
  static final Setting<Long> MEMORY_WRITE_BUFFER =
      KEYS.define(
          "memory.write-buffer",
          ValueTypes.size(1L << 20, 4L << 30),
          "64MiB",
          "Size of one write buffer (memtable). Each large table uses up to four.");
  static final Setting<Long> CHANGES_KEPT =
      KEYS.define(
          "changes-kept",
          ValueTypes.number(10_000, 1_000_000_000),
          "100000",
          "Number of recent changes retained for change feed consumers.");
  static final Setting<Boolean> COUNT_HEALTH =
      KEYS.define(
          "count-health",
          ValueTypes.flag(),
          "true",
          "Count pins by health, which takes one scan of all pins after each start. Without the"
              + " counts, this server has no health lists, alerts or webhook events.");

  static final Setting<Long> TRACKING_NAMES_PER_OWNER =
      KEYS.define(
          "tracking.names-per-owner",
          ValueTypes.number(0, 10_000),
          "100",
          "Maximum number of tracked names of one owner. With 0, no name can be added.");
  static final Setting<Long> TRACKING_NAMES_MAX =
      KEYS.define(
          "tracking.names-max",
          ValueTypes.number(0, 100_000),
          "10000",
          "Maximum number of tracked names of all owners.");
  static final Setting<Duration> TRACKING_INTERVAL_MIN =
      KEYS.define(
          "tracking.interval-min",
          ValueTypes.duration(Duration.ofSeconds(1), Duration.ofDays(1)),
          "1m",
          "Shortest interval between resolutions that an owner may choose.");
  static final Setting<Long> TRACKING_CONCURRENCY =
      KEYS.define(
          "tracking.concurrency",
          ValueTypes.number(2, 1_000),
          "16",
          "Number of concurrent resolutions. New, healthy and failing names each have this many.");
  static final Setting<Duration> TRACKING_TIMEOUT =
      KEYS.define(
          "tracking.timeout",
          ValueTypes.duration(Duration.ofSeconds(1), Duration.ofMinutes(10)),
          "1m",
          "Time limit for one resolution, including all names that it leads through.");

  static final Setting<LogLevel> LOG_LEVEL =
      KEYS.define("log.level", ValueTypes.choice(LogLevel.class), "info", "Log level.");
  static final Setting<LogFormat> LOG_FORMAT =
      KEYS.define(
          "log.format",
          ValueTypes.choice(LogFormat.class),
          "text",
          "Log format: human-readable text or JSON lines. Both are written to standard error.");

  static final Setting<@Nullable Path> LOG_ACCESS =
      KEYS.define(
          "log.access",
          ValueTypes.optional(ValueTypes.path()),
          "null",
          "Access log file, with one line per API request. null disables it. At 64 MiB it is"
              + " rotated to FILE.1, and so on up to FILE.4. External log rotation also"
              + " works.");

  static final Setting<Duration> LOG_SLOW =
      KEYS.define(
          "log.slow-operations",
          ValueTypes.duration(Duration.ZERO, Duration.ofHours(1)),
          "1s",
          "Latency at which a pin store operation is logged as slow. At most one line per"
              + " operation type is written every ten seconds. 0s disables this log.");

  static final Setting<FeedsConfig.Index> SEARCH_INDEX =
      KEYS.define(
          "search.index",
          ValueTypes.choice(FeedsConfig.Index.class),
          "auto",
          "Embedded search index, for substring matches on names and for combined filters."
              + " auto builds it on the first such query over 10,000 or more pins, unless the"
              + " store has more than 100 million. never deletes it.");

  static final Setting<@Nullable String> SEARCH_FEED =
      KEYS.define(
          "search.feed",
          ValueTypes.optional(FeedSettings.NAME),
          "null",
          "OpenSearch or Elasticsearch feed that serves /v1/search. With null, this server"
              + " serves searches itself.");

  static final Setting<List<Path>> DENYLIST_FILES =
      KEYS.define(
          "denylist.files",
          ValueTypes.list(ValueTypes.file()),
          "[]",
          "Files in the compact denylist format (IPIP-383) whose content cannot be pinned. They"
              + " are reloaded when they change, and a later file overrides an earlier one.");

  /// The APIs, in the order of the reference.
  static final List<EndpointSettings> ENDPOINTS = List.of(CLUSTER, PINNING, ADMIN, IPFS_PROXY);

  static {
    KEYS.all().addAll(GatewayConfig.ALL);
    KEYS.all().addAll(WebhooksConfig.ALL);
    KEYS.all().addAll(CachesConfig.ALL);
    KEYS.all().addAll(BackupSettings.ALL);
    KEYS.all().addAll(ReplicatedSettings.ALL);
    KEYS.all().addAll(ShardsSettings.ALL);
    KEYS.all().addAll(NetworkConfig.ALL);
    KEYS.all().addAll(CqlSettings.ALL);
  }

  /// All keys.
  static final List<Setting<?>> ALL = List.copyOf(KEYS.all());

  /// The names of all keys.
  static final Set<String> PATHS =
      ALL.stream().map(Setting::path).collect(Collectors.toCollection(LinkedHashSet::new));

  /// The environment variables of all keys.
  static final Set<String> VARIABLES =
      ALL.stream().map(Setting::variable).collect(Collectors.toCollection(LinkedHashSet::new));

  /// The configuration sections with their descriptions, which may be empty.
  static final Map<String, String> SECTIONS = sections();

  private static Map<String, String> sections() {
    Map<String, String> sections = new LinkedHashMap<>();
    sections.put("volumes", "ZFS storage for the data directory.");
    sections.put("cluster", "The IPFS Cluster REST API.");
    sections.put("cluster.tls", "");
    sections.put(
        "pinning",
        "The IPFS Pinning Service API. Clients authenticate with tokens created by `pinfold"
            + " token`.");
    sections.put("pinning.tls", "");
    sections.put(
        "admin",
        "The admin API: agents, owners, tokens, health and metrics. Agents need it, so"
            + " nothing is pinned without it.");
    sections.put("admin.tls", "");
    sections.put(
        "ipfs-proxy",
        "A proxy for the RPC API of the daemon at ipfs.add-api, in which pin commands act on"
            + " the cluster. It uses the credentials of the cluster API. Its operators have full"
            + " control of the daemon.");
    sections.put("ipfs-proxy.tls", "");
    sections.put(
        "mongodb",
        "The MongoDB wire protocol: a document database and read-only access to pins. The"
            + " token in admin.token-file is the password of root.");
    sections.put("mongodb.tls", "");
    sections.put("gc", "Scheduled garbage collection on the peers.");
    sections.put("replication", "Default replication factors for pins that specify none.");
    sections.put("repair", "Limits on repairs, drains and rebalancing.");
    sections.put("retry", "Retries after a peer fails to pin.");
    sections.put("limits", "Request limits and timeouts, applied to each API.");
    sections.put("ipfs", "");
    sections.put("memory", "Memory of the storage engine, in addition to the Java heap.");
    sections.put("log", "");
    sections.put("search", "");
    sections.put("denylist", "");
    sections.put("gateway", "The IPFS HTTP gateway, which serves pinned content.");
    sections.put("gateway.tls", "");
    sections.put("webhooks", "Delivery of the webhooks that owners register.");
    sections.put("tracking", "Pins that track an IPNS or DNSLink name.");
    sections.put(
        "redis", "Redis, for rate limits and a cache shared by all servers on a keyspace.");
    sections.put("http-cache", "A caching proxy or CDN in front of the APIs.");
    sections.put("backup", "Continuous backup of the pin store, with point-in-time restore.");
    sections.put("backup.s3", "");
    sections.put("backup.content", "Backup of the pinned content, with automatic restore.");
    sections.put("replicated", "Raft cluster membership, for the replicated store.");
    sections.put("shards", "Sharding of the document database across nodes.");
    sections.put("network", "The networks between cluster members or shard nodes.");
    sections.put("network.cluster", "");
    sections.put("network.replication", "");
    sections.put("network.management", "");
    sections.put("cql", "ScyllaDB or Cassandra, for the cql store.");
    sections.put("cql.retry", "Retries of failed statements.");
    sections.put(
        "cql.breaker",
        "The circuit breaker, which fails requests immediately while the cluster is"
            + " unresponsive.");
    sections.put("cql.tls", "");
    return Collections.unmodifiableMap(sections);
  }

  /// Returns the keys and sections directly under `prefix`, which is empty or ends in a dot.
  static List<String> namesIn(String prefix) {
    return PATHS.stream()
        .filter(path -> path.startsWith(prefix))
        .map(path -> path.substring(prefix.length()).split("\\.", 2)[0])
        .distinct()
        .toList();
  }
}
