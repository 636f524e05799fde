package dev.pinfold.node.gateway;

import dev.pinfold.gateway.Gateway;
import dev.pinfold.gateway.RootKinds;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.parts.RootKindsResource;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets the console tell files from directories.
///
/// @param fleet supplies null while this server's gateway is disabled or starting
public record RootKindsPart(Supplier<Gateway.@Nullable Fleet> fleet) implements Part {

  @Override
  public Routes<?> routes() {
    return RootKindsResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return context -> {
      RootKinds kinds = config.gateway().endpoint().enabled() ? new RootKinds() : null;
      if (kinds != null) {
        context.closing().add("root kinds", kinds::close);
      }
      RootKindsResource resource =
          new RootKindsResource(
              pin -> {
                Gateway.Fleet current = fleet.get();
                return kinds == null || current == null ? null : kinds.of(pin, current.holders());
              },
              context.store().services());
      return new Running(RootKindsResource.ROUTES.bind(resource), List::of);
    };
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    return List.of();
  }
}
