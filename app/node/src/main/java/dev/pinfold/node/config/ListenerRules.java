package dev.pinfold.node.config;

import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.Setting;
import java.util.List;
import java.util.Objects;

/// Validates the listeners together: no unauthenticated or unencrypted listener on the network, and
/// no port used twice.
final class ListenerRules {

  private final NodeConfig config;
  private final ConfigReader reader;

  private ListenerRules(NodeConfig config, ConfigReader reader) {
    this.config = config;
    this.reader = reader;
  }

  static void check(NodeConfig config, ConfigReader reader) {
    ListenerRules rules = new ListenerRules(config, reader);
    if (config.cluster().isOpen()
        && reader.sound(Settings.CLUSTER_CREDENTIALS, Settings.CLUSTER_CREDENTIALS_FILE)) {
      String credentials = "cluster.credentials or cluster.credentials-file";
      rules.checkReach(config.cluster().endpoint(), Settings.CLUSTER.listen(), credentials);
      rules.checkReach(config.ipfsProxy(), Settings.IPFS_PROXY.listen(), credentials);
    }
    if (config.pinning().anonymous()) {
      rules.checkReach(
          config.pinning().endpoint(), Settings.PINNING.listen(), "pinning.anonymous: false");
    }
    if (config.admin().isOpen() && reader.sound(Settings.ADMIN_TOKEN_FILE)) {
      rules.checkReach(config.admin().endpoint(), Settings.ADMIN.listen(), "admin.token-file");
    }
    if (config.ipfsProxy().enabled()
        && config.ipfs().addApi() == null
        && reader.sound(Settings.IPFS_ADD_API)) {
      reader.wrong(
          Settings.IPFS_PROXY.enabled(),
          "the proxy requires an IPFS daemon",
          "false, or the daemon's RPC API in ipfs.add-api");
    }
    rules.checkPlaces();
    rules.checkEncryption(config.cluster().endpoint(), Settings.CLUSTER);
    rules.checkEncryption(config.pinning().endpoint(), Settings.PINNING);
    rules.checkEncryption(config.admin().endpoint(), Settings.ADMIN);
    rules.checkEncryption(config.ipfsProxy(), Settings.IPFS_PROXY);
  }

  private void checkReach(Endpoint open, Setting<ListenAddress> listen, String credentials) {
    if (open.isReachable()
        && !config.openToNetwork()
        && reader.sound(listen, Settings.OPEN_TO_NETWORK)) {
      reader.wrong(
          listen,
          open.listen()
              + " is reachable from other machines, but the API requires no authentication",
          "a loopback address such as 127.0.0.1, or " + credentials + ", or open-to-network: true");
    }
  }

  private void checkEncryption(Endpoint endpoint, EndpointSettings keys) {
    checkEncryption(
        endpoint,
        keys.listen(),
        keys.certificate(),
        keys.key(),
        Objects.requireNonNull(keys.plaintext()),
        reader);
  }

  /// Rejects plain HTTP beyond loopback, unless `plaintext` allows it. Every listener accepts
  /// credentials, even one that requires none.
  static void checkEncryption(
      Endpoint endpoint,
      Setting<?> listen,
      Setting<?> certificate,
      Setting<?> key,
      Setting<Boolean> plaintext,
      ConfigReader reader) {
    if (!reader.get(plaintext)
        && endpoint.isReachable()
        && endpoint.tls() == null
        && reader.sound(listen, certificate, key, plaintext)) {
      reader.wrong(
          listen,
          endpoint.listen()
              + " is reachable from other machines without TLS, which exposes credentials",
          "a loopback address, or %s and %s, or %s: true"
              .formatted(certificate.path(), key.path(), plaintext.path()));
    }
  }

  private void checkPlaces() {
    List<Endpoint> offered = config.endpoints();
    for (int i = 0; i < offered.size(); i++) {
      Setting<ListenAddress> other = listen(offered.get(i));
      for (Endpoint one : offered.subList(0, i)) {
        if (one.listen().overlaps(offered.get(i).listen()) && reader.sound(listen(one), other)) {
          reader.wrong(
              other,
              "the port is already used by " + listen(one).path() + " (" + one.listen() + ")",
              "a different port");
        }
      }
    }
  }

  private static Setting<ListenAddress> listen(Endpoint endpoint) {
    return Settings.ENDPOINTS.stream()
        .filter(settings -> settings.api().equals(endpoint.api()))
        .findFirst()
        .orElseThrow()
        .listen();
  }

  /// Rejects a MongoDB listener that would be less safe than the rest of the server.
  static void checkDocuments(NodeConfig config, ConfigReader reader) {
    Endpoint endpoint = config.mongodb();
    if (endpoint.isReachable() && (endpoint.tls() == null || config.admin().isOpen())) {
      reader.wrong(
          Settings.MONGODB.listen(),
          "is reachable from other machines without TLS or without authentication",
          "a loopback address, or both mongodb.tls and admin.token-file");
    }
  }
}
