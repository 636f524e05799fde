package dev.pinfold.fleet.world;

import dev.pinfold.agent.http.Deadline;
import dev.pinfold.agent.http.Request;
import dev.pinfold.agent.http.Response;
import dev.pinfold.fleet.runtime.Patch;
import dev.pinfold.fleet.runtime.Pipe;
import dev.pinfold.fleet.runtime.SimulatedProcess;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.util.List;
import java.util.function.Consumer;

/// Replaces the agent's sockets and its `sync` command.
public final class AgentIo {
  public static final List<Patch> PATCHES =
      List.of(
          Patch.delegate("agent.http.HttpEndpoint", "send", AgentIo.class, "base"),
          Patch.delegate("agent.DiskSync", "flush", AgentIo.class),
          // The model has no block cache.
          Patch.skip("agent.KuboBlocks", "evictCachedKeys"));

  private static final Constructor<Response> RESPONSE = responseConstructor();

  private AgentIo() {}

  private static Constructor<Response> responseConstructor() {
    try {
      Constructor<Response> constructor =
          Response.class.getDeclaredConstructor(InputStream.class, String.class, Consumer.class);
      constructor.setAccessible(true);
      return constructor;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  public static Response send(URI base, Request request, Deadline deadline) throws Throwable {
    Pipe pipe = new Pipe(deadline::remainingNanos);
    Consumer<Boolean> release = _ -> pipe.close();
    try {
      ((AgentProcess) SimulatedProcess.current()).send(base, request, pipe);
      return RESPONSE.newInstance(new BufferedInputStream(pipe, 256), request.method(), release);
    } catch (IOException | InvocationTargetException e) {
      pipe.close();
      throw e instanceof InvocationTargetException ? e.getCause() : e;
    }
  }

  public static void flush() {
    ((AgentProcess) SimulatedProcess.current()).syncDisk();
  }
}
