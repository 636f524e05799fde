package dev.pinfold.gateway;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.content.blocks.UnixFsNode;
import dev.pinfold.gateway.holders.Holders;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds out whether pins are files or directories. It reads their root blocks from the holders,
/// which counts neither as egress nor as a read of the pin. Thread-safe.
public final class RootKinds implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(RootKinds.class.getName());
  private static final int CACHED_MAX = 10_000;
  private static final int CONNECTIONS_MAX = 32;
  private static final long MEMORY_BYTES = 32 << 20;

  private final ConnectionPool connections =
      new ConnectionPool("root-kind-connections", Duration.ofSeconds(5), CONNECTIONS_MAX);
  private final MemoryPool budget = new MemoryPool(MEMORY_BYTES);
  private final Cache<Cid, UnixFsNode.Kind> known =
      Caffeine.newBuilder().maximumSize(CACHED_MAX).build();

  /// Returns the kind of a pin's root, or null if no holder delivers it now.
  public UnixFsNode.@Nullable Kind of(Pin pin, Holders holders) {
    Cid cid = pin.cid();
    UnixFsNode.Kind kind = known.getIfPresent(cid);
    RootSources sources = new RootSources(() -> holders, cid, List.of(pin), () -> null);
    if (kind != null || !sources.hasReplica()) {
      return kind;
    }
    try (Reservation memory = new Reservation(budget, "(console)");
        HolderReader reader = new HolderReader(connections, sources, memory)) {
      byte[] block = reader.read(cid);
      // Decoded links take about six times as much memory as their block.
      memory.add(6L * block.length);
      kind = UnixFsNode.of(cid, block).kind();
    } catch (Rejection e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot read the root block of " + cid, e);
      return null;
    } catch (IOException _) {
      kind = UnixFsNode.Kind.OTHER;
    }
    known.put(cid, kind);
    return kind;
  }

  @Override
  public void close() {
    connections.close();
  }
}
