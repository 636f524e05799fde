package dev.pinfold.node;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends `sd_notify(3)` messages to the socket named by `NOTIFY_SOCKET`. Java has no Unix domain
/// datagram sockets, so this class calls the C library.
public final class SystemdNotice {

  private static final Logger LOG = LoggerFactory.getLogger(SystemdNotice.class);

  /// `AF_UNIX` and `SOCK_DGRAM` of Linux.
  private static final int UNIX = 1;

  private static final int DATAGRAM = 2;

  /// The layout of `sockaddr_un`: the address family, then the NUL-terminated path.
  private static final int FAMILY_BYTES = 2;

  private static final int PATH_BYTES_MAX = 107;

  private final @Nullable String socket;

  /// @param socket the value of `NOTIFY_SOCKET`; null to send nothing
  public SystemdNotice(@Nullable String socket) {
    this.socket = socket;
  }

  /// Reports that startup has finished.
  public void ready() {
    tell("READY=1");
  }

  /// Reports that shutdown has begun.
  public void ending() {
    tell("STOPPING=1");
  }

  private void tell(String state) {
    if (socket == null || socket.isEmpty()) {
      return;
    }
    try {
      if (!send(socket, state.getBytes(StandardCharsets.US_ASCII))) {
        LOG.atWarn()
            .addKeyValue("socket", socket)
            .addKeyValue("state", state)
            .log("cannot notify systemd");
      }
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the C library's socket functions", e);
    }
  }

  // The signatures below are those of the C library.
  @SuppressWarnings("restricted")
  private static boolean send(String socket, byte[] message) throws Throwable {
    byte[] path = socket.getBytes(StandardCharsets.UTF_8);
    if (path.length > PATH_BYTES_MAX) {
      return false;
    }
    // A leading @ denotes an abstract socket. Its name starts with NUL and has no terminator.
    boolean isAbstract = path[0] == '@';
    if (isAbstract) {
      path[0] = 0;
    }
    try (Arena arena = Arena.ofConfined()) {
      int addressBytes = FAMILY_BYTES + path.length + (isAbstract ? 0 : 1);
      MemorySegment address = arena.allocate(FAMILY_BYTES + PATH_BYTES_MAX + 1L, Short.BYTES);
      address.set(ValueLayout.JAVA_SHORT, 0, (short) UNIX);
      MemorySegment.copy(path, 0, address, ValueLayout.JAVA_BYTE, FAMILY_BYTES, path.length);
      MemorySegment text = arena.allocateFrom(ValueLayout.JAVA_BYTE, message);
      int descriptor =
          (int)
              function("socket", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT)
                  .invokeExact(UNIX, DATAGRAM, 0);
      if (descriptor < 0) {
        return false;
      }
      int connected =
          (int)
              function("connect", ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT)
                  .invokeExact(descriptor, address, addressBytes);
      // A short datagram is written whole or not at all, so the result fits in an int.
      int written =
          (int)
              function("write", ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG)
                  .invokeExact(descriptor, text, (long) message.length);
      int closed = (int) function("close", ValueLayout.JAVA_INT).invokeExact(descriptor);
      return connected == 0 && written == message.length && closed == 0;
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(String name, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(ValueLayout.JAVA_INT, parameters));
  }
}
