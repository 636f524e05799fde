package dev.pinfold.node.doctor;

import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboSettings;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.content.kubo.PublicNetwork;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks the version of a Kubo daemon and the settings that Pinfold depends on. It uses only the
/// libraries of the agent's package.
public final class KuboCheck {

  private static final String NETWORK = "Kubo network";
  private static final String PROVIDING = "Kubo providing";
  private static final String STORAGE = "Kubo storage";
  private static final String SYNC = "Kubo block sync";
  private static final String GATEWAY = "Kubo gateway";
  private static final String REPAIR = "Kubo block repair";
  private static final String KEY_CACHE_DEFAULT = "65536";
  private static final String STORAGE_DEFAULT = "10GB";

  private KuboCheck() {}

  /// Checks the daemon with this RPC API.
  ///
  /// @param authorization the value of the `Authorization` header, or null
  public static List<Finding> examine(URI api, @Nullable String authorization) {
    try (KuboClient kubo = new KuboClient(api, authorization, KuboTimeouts.DEFAULT)) {
      List<Finding> findings = new ArrayList<>();
      findings.add(KuboVersion.judge("Kubo version", kubo.id().agentVersion()));
      findings.addAll(examine(kubo));
      return List.copyOf(findings);
    } catch (ProblemException e) {
      return List.of(
          Finding.failed(
              "IPFS daemon",
              api + " is not usable: " + DaemonProblem.text(e),
              "check that the daemon is running, and that this is the address of its RPC API"));
    }
  }

  private static List<Finding> examine(KuboClient kubo) {
    KuboSettings settings = kubo.settings();
    try {
      return List.of(
          network(kubo),
          providing(settings),
          storage(settings),
          sync(settings),
          repair(settings),
          gateway(settings));
    } catch (ProblemException e) {
      // The daemon's error could quote its configuration, so only the code is shown.
      return List.of(
          Finding.warning(
              "Kubo settings",
              "cannot read the daemon's settings (" + e.problem().code() + ")",
              "use an AuthSecret whose AllowedPaths include /api/v0/config and /api/v0/swarm"));
    }
  }

  private static Finding network(KuboClient kubo) {
    return switch (PublicNetwork.of(kubo, Set.of())) {
      case NOT_WANTED -> Finding.ok(NETWORK, "the daemon is not configured for the public DHT");
      case CONNECTED -> Finding.ok(NETWORK, "the daemon has peers on the public IPFS network");
      case ISOLATED -> isolated(NETWORK);
    };
  }

  static Finding isolated(String subject) {
    return Finding.warning(
        subject,
        "the daemon has no peers on the public IPFS network",
        "check its firewall and its bootstrap peers; see docs/operations/kubo.md");
  }

  private static Finding providing(KuboSettings settings) {
    String hidden = ", so only connected nodes can find the content";
    if (settings.get("Routing.Type", "auto").equals("none")) {
      return Finding.warning(
          PROVIDING,
          "Routing.Type is none" + hidden,
          "to publish content, " + set("Routing.Type auto"));
    }
    if (settings.get("Provide.Enabled", "true").equals("false")) {
      return Finding.warning(
          PROVIDING,
          "Provide.Enabled is false" + hidden,
          "to publish content, " + set("--json Provide.Enabled true"));
    }
    // Older versions have these two settings under Reprovider.
    for (String key : List.of("Provide.DHT.Interval", "Reprovider.Interval")) {
      if (settings.get(key, "").matches("(0+[a-z]*)+")) {
        return Finding.warning(
            PROVIDING, key + " is 0, so provider records are not renewed", set(key + " 22h"));
      }
    }
    for (String key : List.of("Provide.Strategy", "Reprovider.Strategy")) {
      String strategy = settings.get(key, "");
      if (!List.of("", "all", "flat").contains(strategy)) {
        String effect =
            strategy.contains("pinned") || strategy.contains("roots")
                ? "child blocks are announced late or never, and before Kubo 0.42 announcing can block pins"
                : "pins are not announced";
        return Finding.warning(
            PROVIDING, key + " is " + strategy + ": " + effect, set(key + " all"));
      }
    }
    return Finding.ok(PROVIDING, "the daemon is configured to announce all blocks");
  }

  private static Finding storage(KuboSettings settings) {
    String limit = settings.get("Datastore.StorageMax", "");
    String advice =
        "choose a limit below the size of the disk, " + set("Datastore.StorageMax SIZE");
    if (limit.isEmpty()) {
      return Finding.warning(
          STORAGE,
          "Datastore.StorageMax is not set, so only its file system limits the peer",
          advice);
    }
    return limit.equals(STORAGE_DEFAULT)
        ? Finding.warning(
            STORAGE,
            "Datastore.StorageMax is the default, so the peer counts as full at " + limit,
            advice)
        : Finding.ok(STORAGE, "Datastore.StorageMax is " + limit);
  }

  private static Finding sync(KuboSettings settings) {
    return switch (settings.blockSync()) {
      case ON -> Finding.ok(SYNC, "flatfs syncs each block");
      case OFF ->
          Finding.warning(
              SYNC,
              "flatfs does not sync blocks, so new content survives a power failure only if the agent, and a server that uploads to this daemon, run on this machine",
              "otherwise set \"sync\": true for flatfs in Datastore.Spec and restart the daemon");
      case OTHER_DATASTORE ->
          Finding.warning(
              SYNC,
              "the datastore is not flatfs, the only one that Pinfold is tested with",
              "check that the datastore keeps its blocks after a power failure");
      case NOT_READ ->
          Finding.warning(
              SYNC,
              "not checked over the network, because Datastore.Spec can contain credentials",
              "run `pinfold doctor --ipfs 127.0.0.1` on the daemon's host");
    };
  }

  private static Finding gateway(KuboSettings settings) {
    List<String> listen = settings.list("Addresses.Gateway");
    if (listen.isEmpty()) {
      return Finding.ok(
          GATEWAY, "Addresses.Gateway is empty, so Pinfold's gateway cannot read from this daemon");
    }
    return settings.get("Gateway.NoFetch", "false").equals("true")
        ? Finding.ok(
            GATEWAY, "Gateway.NoFetch is on; the gateway listens on " + String.join(", ", listen))
        : Finding.warning(
            GATEWAY,
            "Gateway.NoFetch is off, so reads from this daemon are slower, and a missing block delays the failover",
            set("--json Gateway.NoFetch true"));
  }

  private static Finding repair(KuboSettings settings) {
    if (settings.get("Datastore.WriteThrough", "true").equals("false")) {
      return Finding.warning(
          REPAIR,
          "Datastore.WriteThrough is false, so the scrub cannot overwrite corrupt blocks",
          set("--json Datastore.WriteThrough true"));
    }
    String keys = settings.get("Datastore.BlockKeyCacheSize", KEY_CACHE_DEFAULT);
    boolean bloom = !settings.get("Datastore.BloomFilterSize", "0").equals("0");
    if (!keys.equals("0") && (bloom || !keys.equals(KEY_CACHE_DEFAULT))) {
      return Finding.warning(
          REPAIR,
          "a Bloom filter or an enlarged key cache can keep the scrub from overwriting corrupt blocks",
          set("--json Datastore.BlockKeyCacheSize 0"));
    }
    return Finding.ok(REPAIR, "the scrub can overwrite corrupt blocks");
  }

  private static String set(String setting) {
    return "run `ipfs config " + setting + "` and restart the daemon";
  }
}
