package dev.pinfold.node;

import dev.pinfold.agent.KuboClient;
import dev.pinfold.agent.KuboTimeouts;
import dev.pinfold.http.cluster.IpfsDaemon;
import dev.pinfold.model.Cid;
import dev.pinfold.node.config.IpfsConfig;
import dev.pinfold.node.config.Secret;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The IPFS daemon of the configuration, over Kubo's RPC API.
final class KuboDaemon implements IpfsDaemon, AutoCloseable {

  private final KuboClient kubo;

  private KuboDaemon(KuboClient kubo) {
    this.kubo = kubo;
  }

  /// The daemon that the configuration names; null if it names none.
  static @Nullable KuboDaemon of(IpfsConfig config) {
    URI api = config.addApi();
    if (api == null) {
      return null;
    }
    Secret secret = config.addAuthorization();
    return new KuboDaemon(
        new KuboClient(api, secret == null ? null : secret.text(), KuboTimeouts.DEFAULT));
  }

  @Override
  public Cid resolve(String path) {
    String resolved = kubo.content().resolve(path);
    return Cid.parse(resolved.substring(resolved.lastIndexOf('/') + 1));
  }

  /// Fails with the daemon's reason where it breaks the upload off, also behind answers.
  @Override
  public void add(String query, String contentType, InputStream body, Consumer<byte[]> added) {
    kubo.content().add(query, contentType, body, added);
  }

  @Override
  public void importCar(
      String query, String contentType, InputStream body, Consumer<byte[]> imported) {
    kubo.content().dagImport(query, contentType, body, imported);
  }

  @Override
  public void pin(Cid cid) {
    if (!kubo.holds(cid.toString(), true)) {
      kubo.pinAdd(cid.toString(), true, _ -> {});
    }
  }

  @Override
  public void unpin(Cid cid) {
    kubo.pinRm(cid.toString());
  }

  @Override
  public List<String> collectGarbage() {
    List<String> freed = new ArrayList<>();
    kubo.repoGc(freed::add);
    return freed;
  }

  @Override
  public String id() {
    return kubo.id().peerId();
  }

  @Override
  public void close() {
    kubo.close();
  }
}
