package dev.pinfold.node.config;

import java.util.List;

/// Checks the rules for all listeners together: no open API on the network, no port used twice.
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
    if (config.admin().isOpen() && reader.sound(Settings.ADMIN_TOKEN_FILE)) {
      rules.checkReach(config.admin().endpoint(), Settings.ADMIN.listen(), "admin.token-file");
    }
    if (config.ipfsProxy().enabled()
        && config.ipfs().addApi() == null
        && reader.sound(Settings.IPFS_ADD_API)) {
      reader.wrong(
          Settings.IPFS_PROXY.enabled(),
          "there is no IPFS daemon behind it",
          "false, or the daemon's RPC API in ipfs.add-api");
    }
    rules.checkPlaces();
  }

  private void checkReach(Endpoint open, Setting<ListenAddress> listen, String credentials) {
    if (open.isReachable()
        && !config.openToNetwork()
        && reader.sound(listen, Settings.OPEN_TO_NETWORK)) {
      reader.wrong(
          listen,
          "anyone who reaches " + open.listen() + " could use it, as it asks for no credentials",
          "an address of this machine only such as 127.0.0.1, or "
              + credentials
              + ", or open-to-network: true");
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
              listen(one).path() + " takes that port, with " + one.listen(),
              "an address of its own");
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

  /// Refuses a listener for documents that would be less safe than the rest of the server.
  static void checkDocuments(NodeConfig config, ConfigReader reader) {
    Endpoint endpoint = config.mongodb();
    if (endpoint.enabled() && config.store() == StoreKind.REPLICATED) {
      reader.wrong(
          Settings.MONGODB.enabled(),
          "documents are not replicated",
          "false; \"pinfold db serve\" is a server of its own");
    }
    if (endpoint.isReachable() && (endpoint.tls() == null || config.admin().isOpen())) {
      reader.wrong(
          Settings.MONGODB.listen(),
          "other machines can reach it",
          "that with mongodb.tls and admin.token-file");
    }
  }
}
