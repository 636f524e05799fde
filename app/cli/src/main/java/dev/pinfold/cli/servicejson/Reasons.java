package dev.pinfold.cli.servicejson;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Explains why the settings that no command reads have no counterpart.
final class Reasons {
  private record Rule(Pattern settings, String reason) {
    Rule(String settings, String reason) {
      this(Pattern.compile(settings), reason);
    }
  }

  private static final String LIBP2P = "agents connect to the server over HTTP, without libp2p";

  /// The first matching rule applies.
  private static final List<Rule> RULES =
      List.of(
          new Rule("(cluster\\.(?:connection_manager|resource_manager|pubsub))\\..*", LIBP2P),
          new Rule(
              "cluster\\.(?:secret|private_key|\\w*_multiaddress|enable_relay_hop|dial_peer_timeout"
                  + "|peer_watch_interval|mdns_interval|peer_addresses|peerstore_file)"
                  + "|api\\.\\w+\\.(?:libp2p_listen_multiaddress|id|private_key)",
              LIBP2P),
          new Rule(
              "consensus\\.crdt\\.trusted_peers",
              "only the server changes the pinset; tokens control access"),
          new Rule("(consensus|datastore)\\..*", "Pinfold has its own store"),
          new Rule(
              "(observations)\\..*",
              "metrics are at /metrics of the admin API; there is no tracing"),
          new Rule("cluster\\.leave_on_shutdown", "a peer is removed only by \"pinfold peer rm\""),
          new Rule("cluster\\.follower_mode", "volunteers run \"pinfold follow\""),
          new Rule(
              "cluster\\.(?:state_sync|pin_recover)_interval"
                  + "|pin_tracker\\.stateless\\.(?:priority_pin_\\w+|max_pin_queue_size)",
              "the server queues and retries work; see the retry.* keys"),
          new Rule(
              "monitor\\.pubsubmon\\.check_interval|informer\\.\\w+\\.(?:metric_ttl|metric_type|weight_bucket_size)"
                  + "|ipfs_connector\\.ipfshttp\\.informer_trigger_interval",
              "each heartbeat reports a peer's free space and queue"),
          new Rule(
              "ipfs_connector\\.ipfshttp\\.(?:connect_swarms_delay|(?:ipfs_request|unpin|repogc)_timeout)",
              "the agent has fixed values"),
          new Rule(
              "api\\.\\w+\\.cors_allow_credentials",
              "browsers may send only explicit Authorization headers"),
          new Rule(
              "api\\.\\w+\\.(?:headers|cors_\\w+|extract_headers_\\w+)",
              "these response headers are fixed; a reverse proxy can change them"),
          new Rule("CLUSTER_.*", "these environment variables are not read"));

  private Reasons() {}

  /// Returns the entry for a setting. A rule with a capturing group reports that section as a
  /// whole.
  static Omission of(String setting) {
    for (Rule rule : RULES) {
      Matcher matcher = rule.settings().matcher(setting);
      if (matcher.matches()) {
        return new Omission(
            matcher.groupCount() == 0 ? setting : matcher.group(1) + ".*", rule.reason());
      }
    }
    return new Omission(setting, "unknown setting");
  }
}
