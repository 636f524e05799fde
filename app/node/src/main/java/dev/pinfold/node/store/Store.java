package dev.pinfold.node.store;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.access.AddressPolicy;
import dev.pinfold.documents.Database;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.limit.OwnerRateLimit;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.metrics.MeteredPinStore;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.state.StateImport;
import dev.pinfold.pins.work.OriginPolicy;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An open pin store with the services on it. Leaders and followers each open one.
///
/// @param mover selects the active store and migrates pins between stores
/// @param buckets rate limit buckets; null unless they are shared with other servers
/// @param alerts supplies the alerts of the caches
/// @param purgeGateway purges all of the gateway's responses from its HTTP cache, if there is one
public record Store(
    NodeConfig config,
    Backends backends,
    Mover mover,
    MeteredPinStore pins,
    Services services,
    OwnerRateLimit.@Nullable Buckets buckets,
    Supplier<List<Alert>> alerts,
    Runnable purgeGateway) {

  /// Opens the configured store of `backends`, and closes `backends` with `closing`.
  ///
  /// @throws dev.pinfold.base.ProblemException such as `directory_in_use` or `store_unsuitable`
  public static Store open(
      NodeConfig config, Backends backends, NodeMetrics metrics, Clock clock, Closing closing) {
    closing.add("stores", backends::close);
    Backends.requireNoBulkLoad(config);
    UnfinishedRestore.requireNone(config);
    Mover mover = Mover.start(backends.configured(), backends, clock);
    closing.add("move", mover::close);
    Serving serving = mover.serving();
    StateImport.requireWhole(serving.now());
    Optional.ofNullable(backends.database()).ifPresent(open -> DatabaseIdFile.write(config, open));
    MeteredPinStore pins =
        new MeteredPinStore(serving.pins(), metrics.store(), config.log().slowFrom());
    // The services need the caches, and their own mark is the one that stays current.
    AtomicReference<RestoreMark> mark = new AtomicReference<>(new RestoreMark(serving.registry()));
    Caches caches =
        Caches.start(
            config.caches(),
            serving,
            () -> Objects.requireNonNull(mark.get()).isCopy(),
            metrics,
            clock,
            closing);
    Services services =
        Services.over(
            pins,
            serving.registry(),
            caches.owners(),
            config.service(),
            config.admin().eventsKept(),
            clock,
            new SecureRandom());
    mark.set(services.work().restoreMark());
    services.ranges().setName(Backends.host() + ":" + config.data().toAbsolutePath().normalize());
    closing.add("ranges", services.ranges()::leave);
    services.peers().limitRepairs(config.repair());
    if (!config.countHealth()) {
      services.health().disable();
    }
    services.peers().defineClasses(config.allocation().classes());
    services.peers().restrictAllocation(config.allocation()::allows);
    services.work().space().collections().setWatermark(config.allocation().gcWatermark());
    services
        .work()
        .allowOrigins(
            new OriginPolicy(
                new AddressPolicy(config.webhooks().allowedNetworks()),
                owner -> services.owners().nameOf(owner).equals(config.cluster().owner())));
    serving.onSwitch(services.work()::storeSwitched);
    return new Store(
        config,
        backends,
        mover,
        pins,
        services,
        caches.buckets(),
        caches.alerts(),
        caches.purgeGateway());
  }

  /// Returns why the store is not ready, or null. Does not block.
  public @Nullable String unready() {
    String unreachable = backends.failure(mover.serving().name());
    Problem failure = pins.writeFailure();
    if (unreachable != null || failure == null) {
      return unreachable;
    }
    return "writes are failing: " + failure.code() + ", " + failure.message();
  }

  /// Returns the write failure that a restart would fix. Returns null if writes work, or if a
  /// restart would not help yet. Reads continue in either case.
  public @Nullable Problem failure() {
    Database database = backends.database();
    Problem failure = database == null ? null : database.failure();
    if (failure == null) {
      failure = backends.loss();
    }
    if (failure == null || failure.kind() == Problem.Kind.CORRUPT) {
      return null;
    }
    boolean full = failure.code().equals(ErrorCodes.DISK_FULL);
    return full && config.data().toFile().getUsableSpace() < room() ? null : failure;
  }

  /// Returns the disk space that a restart needs to flush the write buffers.
  private long room() {
    return 2 * config.memory().writeBufferBytes();
  }
}
