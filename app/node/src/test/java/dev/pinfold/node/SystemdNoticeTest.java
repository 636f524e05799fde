package dev.pinfold.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Against a real socket, as systemd has one for each service.
@EnabledOnOs(OS.LINUX)
class SystemdNoticeTest {

  private static final int UNIX = 1;
  private static final int DATAGRAM = 2;
  private static final int BYTES_MAX = 110;

  @TempDir Path directory;

  @Test
  void theStatesComeInTheirOrder() throws Throwable {
    String name = directory.resolve("notify").toString();
    try (Receiver systemd = new Receiver(name)) {
      SystemdNotice notice = new SystemdNotice(name);
      notice.ready();
      notice.ending();
      assertEquals("READY=1", systemd.next());
      assertEquals("STOPPING=1", systemd.next());
    }
  }

  @Test
  void aSocketMayHaveANameThatIsNoFile() throws Throwable {
    String name = "@pinfold-test-" + ProcessHandle.current().pid();
    try (Receiver systemd = new Receiver(name)) {
      new SystemdNotice(name).ready();
      assertEquals("READY=1", systemd.next());
    }
  }

  @Test
  void withoutSystemdNobodyIsTold() {
    new SystemdNotice(null).ready();
    new SystemdNotice("").ready();
    // A service that is not heard goes on.
    new SystemdNotice(directory.resolve("nobody").toString()).ready();
    new SystemdNotice("/" + "x".repeat(BYTES_MAX)).ready();
  }

  /// The side of systemd.
  private static final class Receiver implements AutoCloseable {

    private final int descriptor;

    Receiver(String name) throws Throwable {
      descriptor =
          (int)
              function("socket", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT)
                  .invokeExact(UNIX, DATAGRAM, 0);
      byte[] path = name.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
      try (Arena arena = Arena.ofConfined()) {
        MemorySegment address = arena.allocate(BYTES_MAX, Short.BYTES);
        address.set(ValueLayout.JAVA_SHORT, 0, (short) UNIX);
        MemorySegment.copy(path, 0, address, ValueLayout.JAVA_BYTE, Short.BYTES, path.length);
        int bound =
            (int)
                function("bind", ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT)
                    .invokeExact(descriptor, address, Short.BYTES + path.length);
        assertEquals(0, bound);
      }
    }

    String next() throws Throwable {
      try (Arena arena = Arena.ofConfined()) {
        MemorySegment text = arena.allocate(BYTES_MAX);
        int length =
            (int)
                function("read", ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG)
                    .invokeExact(descriptor, text, text.byteSize());
        byte[] bytes = text.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
        return new String(bytes, StandardCharsets.US_ASCII);
      }
    }

    @Override
    public void close() {
      try {
        int closed = (int) function("close", ValueLayout.JAVA_INT).invokeExact(descriptor);
        assertEquals(0, closed);
      } catch (Throwable e) {
        throw new AssertionError(e);
      }
    }

    @SuppressWarnings("restricted") // Calls the C library.
    private static MethodHandle function(String name, MemoryLayout... parameters) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(
          linker.defaultLookup().findOrThrow(name),
          FunctionDescriptor.of(ValueLayout.JAVA_INT, parameters));
    }
  }
}
