package dev.pinfold.node.webhooks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.backup.Seal;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.Sha256;
import dev.pinfold.feeds.webhooks.SecretCipher;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Encrypts webhook secrets with the first key of `webhooks.key-file`, or of a file that it
/// generates in the user's configuration directory. The keys of both files decrypt, so a server
/// keeps its secrets when it gets that setting.
///
/// A file encrypts only once all servers have been seen with it. Neither a server of an earlier
/// release nor one that awaits the file therefore finds a secret that it cannot read. The store
/// records that state, so that a stopped server does not block new webhooks afterwards.
///
/// Thread-safe.
final class WebhookKeys implements SecretCipher {

  /// Starts `PREFIX KEY-ID : BASE64`. Release 1.0.0 fails to decode the colon, and sends nothing.
  private static final String PREFIX = "encrypted:";

  private static final Logger LOG = LoggerFactory.getLogger(WebhookKeys.class);
  private static final int ID_BYTES = 4;
  private static final int AWAIT_SECONDS = 8;
  private static final String AGREEMENT = "key-file";

  /// @param current the ID of the key that encrypts; null if the key file is unusable
  /// @param obstacle why nothing may be encrypted, or null
  private record State(
      Map<String, Seal> keys, @Nullable String current, @Nullable String obstacle) {}

  private record Agreement(String digest) {}

  private static final RecordTable<Agreement> TABLE =
      RecordTable.of(RecordKind.WEBHOOK_STATE, Agreement.class);

  private final NodeConfig config;
  private final Registry registry;
  private final OtherServers others;
  private final Path file;
  private final Seldom seldom = new Seldom();
  private volatile State state = new State(Map.of(), null, null);

  /// The digest of the file that all servers are known to have had.
  private String agreed = "";

  WebhookKeys(NodeConfig config, Registry registry, OtherServers others) {
    this.config = config;
    this.registry = registry;
    this.others = others;
    this.file = config.webhooks().activeKeyFile().toAbsolutePath().normalize();
  }

  private boolean isConfigured() {
    return config.webhooks().keyFile() != null;
  }

  @Override
  public void refresh() {
    // A single server records its key file with its first secret.
    load(config.store() != StoreKind.EMBEDDED);
  }

  /// @param agree whether to compare the key file with those of the other servers
  private synchronized State load(boolean agree) {
    Map<String, Seal> keys = new HashMap<>();
    if (isConfigured()) {
      try {
        add(KeyFile.read(config.webhooks().defaultKeyFile()), keys);
      } catch (IOException _) {
        // Few servers have both files, and a secret that needs this one raises the alert.
      }
    }
    String current = null;
    String obstacle;
    try {
      KeyFile read = KeyFile.read(file);
      add(read, keys);
      current = idOf(read.keys().getFirst());
      obstacle = agree ? agree(read.digest()) : null;
    } catch (IOException e) {
      obstacle =
          Disk.reason(e)
              + "; restore that file or set webhooks.key-file. If the key is lost, write a new one"
              + " with \"openssl rand -hex 32\", and rotate the secrets";
    }
    state = new State(keys, current, obstacle);
    return state;
  }

  private static void add(KeyFile read, Map<String, Seal> keys) {
    read.keys().forEach(key -> keys.put(idOf(key), new Seal(key)));
  }

  private static String idOf(byte[] key) {
    return HexFormat.of().formatHex(Sha256.newDigest().digest(key), 0, ID_BYTES);
  }

  /// Returns why a key file must not encrypt yet, or null.
  private @Nullable String agree(String digest) {
    if (!digest.equals(agreed) && !digest.equals(storedAgreement())) {
      List<String> lacking = others.lacking(digest);
      if (!lacking.isEmpty()) {
        return "these servers are down, are not upgraded, or lack a copy of "
            + file
            + " as their webhooks.key-file: "
            + String.join(", ", lacking);
      }
      TABLE.put(registry, AGREEMENT, new Agreement(digest));
    }
    agreed = digest;
    return null;
  }

  private String storedAgreement() {
    return TABLE.getOrDefault(registry, AGREEMENT).digest();
  }

  @Override
  public synchronized String encrypt(String webhook, String secret) {
    // A new key would hide that the store's key is missing, and be overwritten when that returns.
    if (!isConfigured() && !Files.exists(file) && storedAgreement().isEmpty()) {
      generate();
      awaitOthers();
    }
    State now = load(true);
    if (now.obstacle() != null) {
      throw missing();
    }
    byte[] sealed =
        Objects.requireNonNull(now.keys().get(now.current()))
            .close(webhook, secret.getBytes(UTF_8));
    return PREFIX + now.current() + ":" + Base64.getEncoder().encodeToString(sealed);
  }

  private void generate() {
    String failure = "it would be in the data directory, beside the secrets";
    if (!file.startsWith(config.data().toAbsolutePath().normalize())) {
      try {
        KeyFile.create(file);
        return;
      } catch (IOException e) {
        failure = Disk.reason(e);
      }
    }
    state =
        new State(
            state.keys(),
            null,
            "cannot create "
                + file
                + ": "
                + failure
                + "; set webhooks.key-file to a file from \"openssl rand -hex 32\"");
    throw missing();
  }

  /// Gives other servers on this machine the time to find a generated file.
  private void awaitOthers() {
    for (int i = 0; i < AWAIT_SECONDS && load(true).obstacle() != null; i++) {
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
    }
  }

  /// An owner gets this error, so only the log has the server's files and names.
  private ProblemException missing() {
    String advice = advice();
    seldom.say(advice, more -> LOG.warn("cannot encrypt a webhook secret: {}{}", advice, more));
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.WEBHOOK_KEY_MISSING,
            "cannot encrypt the webhook's secret: every server needs the same webhooks.key-file;"
                + " the server's log has the details"));
  }

  @Override
  public String decrypt(String webhook, String stored) {
    if (!stored.startsWith(PREFIX)) {
      return stored;
    }
    Seal key = state.keys().get(keyOf(stored));
    if (key == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.WEBHOOK_KEY_MISSING,
              "the key of the webhook's secret has left webhooks.key-file"));
    }
    byte[] sealed = Base64.getDecoder().decode(stored.substring(stored.lastIndexOf(':') + 1));
    return new String(key.open(webhook, sealed), UTF_8);
  }

  private static String keyOf(String stored) {
    return stored.substring(PREFIX.length(), stored.lastIndexOf(':'));
  }

  @Override
  public boolean canDecrypt(String stored) {
    return !stored.startsWith(PREFIX) || state.keys().containsKey(keyOf(stored));
  }

  @Override
  public boolean isCurrent(String stored) {
    return stored.startsWith(PREFIX) && keyOf(stored).equals(state.current());
  }

  @Override
  public String advice() {
    return Objects.requireNonNullElse(
        state.obstacle(),
        "append the key that encrypted them to "
            + file
            + ", or run \"pinfold webhook rotate\" if it is lost");
  }
}
