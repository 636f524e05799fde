package dev.pinfold.node;

import dev.pinfold.gateway.Gateway;
import dev.pinfold.gateway.Takedowns;
import dev.pinfold.http.uploads.RemoteParts;
import dev.pinfold.node.backup.BackupHomes;
import dev.pinfold.node.backup.BackupPart;
import dev.pinfold.node.backup.ContentBackupPart;
import dev.pinfold.node.backup.ShardRestore;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.denylist.DenylistPart;
import dev.pinfold.node.documents.PinReader;
import dev.pinfold.node.feeds.FeedsPart;
import dev.pinfold.node.feeds.SearchIndex;
import dev.pinfold.node.gateway.GatewayHostsPart;
import dev.pinfold.node.gateway.RootKindsPart;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.member.MemberPort;
import dev.pinfold.node.member.ReplicationPart;
import dev.pinfold.node.network.NetworkPart;
import dev.pinfold.node.network.NodeNetwork;
import dev.pinfold.node.part.Part;
import dev.pinfold.node.shards.ShardsPart;
import dev.pinfold.node.tracking.TrackingPart;
import dev.pinfold.node.uploads.UploadsPart;
import dev.pinfold.node.volume.LocalVolume;
import dev.pinfold.node.volume.VolumesPart;
import dev.pinfold.node.webhooks.WebhooksPart;
import dev.pinfold.pins.service.Services;
import dev.pinfold.shards.router.Bootstrap;
import java.time.Clock;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The list of the server's optional parts.
public final class Parts {

  /// The parts of a process that is not a running cluster member.
  public static final List<Part> ALL = of(null, null, null, null, null, () -> null);

  private Parts() {}

  /// Returns the parts in start order. The volume must be mounted before anything touches the data
  /// directory, and the backup must outlive the feeds to archive their last positions. The content
  /// backup needs the loaded denylist before it restores anything.
  static List<Part> of(
      @Nullable MemberPort membership,
      @Nullable NodeNetwork network,
      @Nullable SearchIndex index,
      @Nullable LocalVolume volume,
      @Nullable RemoteParts members,
      Supplier<Gateway.@Nullable Fleet> fleet) {
    return List.of(
        new VolumesPart(volume),
        new ReplicationPart(membership),
        new ShardsPart(),
        new NetworkPart(network),
        new UniqueIndexPart(),
        new BackupPart(),
        new FeedsPart(index),
        new DenylistPart(),
        new ContentBackupPart(),
        new UploadsPart(members),
        new WebhooksPart(membership == null ? null : membership.memberAlerts()::lackingWebhookKey),
        new TrackingPart(),
        new GatewayHostsPart(fleet),
        new RootKindsPart(fleet),
        new ServerInfoPart());
  }

  /// Returns what a shard cluster takes over from a backup if this server bootstraps it.
  static Bootstrap bootstrap(NodeConfig config, PinReader pins) {
    return BackupHomes.bootstrap(config, ShardRestore.initial(config, pins));
  }

  /// Returns the parts' restrictions on the gateway.
  static Supplier<Takedowns> takedowns(
      NodeConfig config, Clock clock, Runnable onReload, Closing closing) {
    return DenylistPart.takedowns(config, clock, onReload, closing);
  }

  /// Applies the parts' restrictions on pins to the services of an offline command.
  static void restrict(NodeConfig config, Services services) {
    DenylistPart.enforce(config, services);
  }
}
