package dev.pinfold.fleet.world;

import dev.pinfold.agent.pool.ZfsDataset;
import dev.pinfold.agent.protocol.PoolState;
import dev.pinfold.agent.space.FileSystems;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.fleet.kubo.Repository;
import dev.pinfold.fleet.runtime.Patch;
import dev.pinfold.fleet.runtime.Pipe;
import dev.pinfold.fleet.runtime.SimulatedProcess;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Replaces the sockets of agents and servers, and the agent's access to the disk.
public final class AgentIo {
  public static final List<Patch> PATCHES =
      List.of(
          Patch.delegate("content.http.HttpEndpoint", "send", AgentIo.class, "base"),
          Patch.delegate("content.kubo.DiskSync", "flush", AgentIo.class),
          Patch.skip("content.kubo.DiskSync", "findBlocks"),
          Patch.delegate("agent.space.FileSystems", "read", AgentIo.class),
          Patch.delegate("agent.pool.ZfsDataset", "measure", AgentIo.class),
          Patch.delegate("agent.pool.ZfsDataset", "space", AgentIo.class),
          Patch.delegate("agent.pool.ZfsDataset", "sync", AgentIo.class),
          // The model has no block cache.
          Patch.skip("content.kubo.KuboBlocks", "evictCachedKeys"));

  private static final MethodHandle RESPONSE = responseConstructor();

  /// A process that sends HTTP requests.
  interface Caller {
    void send(URI base, Request request, Pipe pipe) throws IOException;

    /// Syncs the disk of the process's daemon.
    void syncDisk();
  }

  private AgentIo() {}

  private static MethodHandle responseConstructor() {
    try {
      return MethodHandles.privateLookupIn(Response.class, MethodHandles.lookup())
          .findConstructor(
              Response.class,
              MethodType.methodType(void.class, InputStream.class, String.class, Consumer.class));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  public static Response send(URI base, Request request, Deadline deadline) throws IOException {
    Pipe pipe = new Pipe(deadline::remainingNanos);
    try {
      ((Caller) SimulatedProcess.current()).send(base, request, pipe);
      return parse(pipe, pipe::close);
    } catch (IOException e) {
      pipe.close();
      throw e;
    }
  }

  /// Reads an HTTP response with the agent's own parser.
  public static Response parse(InputStream in, Runnable onClose) throws IOException {
    Consumer<Boolean> release = _ -> onClose.run();
    try {
      return (Response) RESPONSE.invoke(new BufferedInputStream(in, 256), "POST", release);
    } catch (IOException e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  public static FileSystems.Usage read(Path directory) {
    Repository disk = ((AgentProcess) SimulatedProcess.current()).host.daemon.disk;
    return new FileSystems.Usage(disk.size, disk.freeBytes(), 0, 0);
  }

  public static @Nullable String flush(@Nullable Path directory) {
    ((Caller) SimulatedProcess.current()).syncDisk();
    return null;
  }

  public static PoolState measure() {
    return pool().measure();
  }

  public static ZfsDataset.Space space() {
    return pool().space();
  }

  public static void sync() {
    pool().sync();
  }

  private static ZfsPool pool() {
    return ((AgentProcess) SimulatedProcess.current()).host.pool;
  }
}
