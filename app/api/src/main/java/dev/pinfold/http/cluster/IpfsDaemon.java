package dev.pinfold.http.cluster;

import dev.pinfold.content.kubo.DiskSync;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboContent;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.http.Exchange;
import dev.pinfold.model.Cid;
import java.net.URI;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The server's own IPFS daemon (`ipfs.add-api`), which receives uploads and resolves paths.
///
/// Thread-safe. Methods throw a `ProblemException` if the daemon fails or is unreachable.
public final class IpfsDaemon implements AutoCloseable {

  private final KuboClient kubo;
  private final Lock collectionLock = new ReentrantLock();
  private final DiskSync disk;

  /// @param api an HTTP URL, or `/unix/` followed by the path of a socket
  /// @param authorization the value of the `Authorization` header; null if none is needed
  public IpfsDaemon(URI api, @Nullable String authorization) {
    this.kubo = new KuboClient(api, authorization, KuboTimeouts.DEFAULT);
    this.disk = new DiskSync(kubo, null);
  }

  /// Resolves a path such as `/ipns/example.org/a` to a CID.
  ///
  /// @param exchange the request whose disconnect cancels the call
  public Cid resolve(Exchange exchange, String path) {
    return Cid.parse(content(() -> !exchange.clientGone()).resolve(path));
  }

  KuboContent content() {
    return kubo.content();
  }

  /// Returns commands that are cancelled once `wanted` is false.
  KuboContent content(BooleanSupplier wanted) {
    return kubo.content(wanted);
  }

  /// Writes the daemon's new blocks to disk, if it runs on this machine.
  void sync() {
    disk.sync();
  }

  /// Returns the client for the daemon's other commands.
  KuboClient kubo() {
    return kubo;
  }

  /// Returns the lock that this server holds during a garbage collection of the daemon.
  Lock collectionLock() {
    return collectionLock;
  }

  /// Returns the daemon's peer ID.
  String id() {
    return kubo.id().peerId();
  }

  @Override
  public void close() {
    kubo.close();
  }
}
