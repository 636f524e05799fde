package dev.pinfold.node;

import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.ServerResource;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import dev.pinfold.node.store.Store;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// Reports the server's version, uptime, store type and disk use.
final class ServerInfoPart implements Part {

  /// Maven writes this file into the module's jar.
  private static final String BUILD = "/META-INF/maven/dev.pinfold/pinfold-node/pom.properties";

  @Override
  public Routes<?> routes() {
    return ServerResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return context ->
        new Running(
            ServerResource.ROUTES.bind(
                new ServerResource(
                    version(),
                    () -> storeType(context.store()),
                    config.data(),
                    url(config.pinning().endpoint()))),
            List::of);
  }

  private static String storeType(Store store) {
    // A migration can switch to another store than the configured one.
    String active = store.mover().serving().name();
    boolean replicated = store.config().replicated() != null;
    return replicated && !active.equals(StoreKind.CQL.word())
        ? StoreKind.REPLICATED.word()
        : active;
  }

  private static @Nullable String url(Endpoint endpoint) {
    return endpoint.enabled() && endpoint.listen().port() != 0
        ? (endpoint.tls() == null ? "http://" : "https://") + endpoint.listen()
        : null;
  }

  static @Nullable String version() {
    try (InputStream file = ServerInfoPart.class.getResourceAsStream(BUILD)) {
      if (file == null) {
        return null;
      }
      Properties build = new Properties();
      build.load(file);
      return build.getProperty("version");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + BUILD, e);
    }
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    return List.of();
  }
}
