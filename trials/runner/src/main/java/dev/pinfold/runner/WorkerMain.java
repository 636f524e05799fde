package dev.pinfold.runner;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// The JVM of a [Worker]. It reads class names from a socket, and replies with a [Result] for each.
public final class WorkerMain {
  static final String ZFS_ENGINE = "zfs-guest";

  private WorkerMain() {}

  /// The arguments are the suite and the socket's path.
  public static void main(String[] arguments) throws IOException {
    Suite suite = Suite.named(arguments[0]);
    // A worker has its own session, so it receives no signal that ends the runner.
    ProcessHandle.current()
        .parent()
        .ifPresent(
            runner -> {
              // Shutdown hooks wait for child processes through the common pool, which may have
              // only one thread. Exiting on that thread would deadlock.
              var _ = runner.onExit().thenRun(() -> Thread.ofPlatform().start(WorkerMain::abandon));
            });
    try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(arguments[1]))) {
      DataInputStream in = new DataInputStream(Channels.newInputStream(socket));
      Launcher launcher = LauncherFactory.create();
      while (true) {
        String className = in.readUTF();
        ResultListener listener = new ResultListener(className);
        launcher.execute(request(suite, className), listener);
        // An interrupt that a test has left pending would close the socket.
        Thread.interrupted();
        ObjectOutputStream out = new ObjectOutputStream(Channels.newOutputStream(socket));
        out.writeObject(listener.result());
        out.flush();
      }
    } catch (EOFException _) {
      // There are no more classes. Threads that tests have left must not keep the JVM running.
      System.exit(0);
    }
  }

  private static void abandon() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    System.exit(1);
  }

  private static LauncherDiscoveryRequest request(Suite suite, String className) {
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectClass(className));
    if (suite == Suite.ZFS) {
      return request.filters(EngineFilter.includeEngines(ZFS_ENGINE)).build();
    }
    PostDiscoveryFilter inSuite = test -> FilterResult.includedIf(suite.includes(test.getTags()));
    return request.filters(EngineFilter.excludeEngines(ZFS_ENGINE), inSuite).build();
  }
}
