package dev.pinfold.mongo;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.commands.ServerCommands;
import dev.pinfold.mongo.values.MemoryBudget;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Receives messages, and charges their buffers as the bytes arrive. A stalled client therefore
/// holds about as much as it has sent, and only within the share of its user.
///
/// Safe for use by many threads.
final class Uploads {
  /// The largest message that a client may send before authenticating, and without reserving
  /// memory.
  static final int SMALL_BYTES = 16 << 10;

  private static final Duration RETRY = Duration.ofMillis(10);

  /// Limits the part of the process's memory budget that incomplete messages can occupy, so that
  /// complete ones find the memory to run.
  private final MemoryPool quota =
      new MemoryPool(
          Math.max(MemoryPool.ofProcess().capacity() / 8, 2L * ServerCommands.MESSAGE_BYTES_MAX));

  /// Lets one writer exceed the quota, so that partial uploads cannot all wait for each other.
  private final Semaphore overdraft = new Semaphore(1);

  /// The buffer of one message. For use by one thread.
  final class Upload implements AutoCloseable {
    private final MemoryBudget share;
    private final MemoryBudget memory;
    private final boolean writes;
    private boolean overdrawn;

    /// @param memory is charged for the buffer, also after this upload is closed
    Upload(@Nullable Account account, MemoryBudget memory) {
      this.share = new MemoryBudget(quota, account == null ? "" : account.client());
      this.memory = memory;
      this.writes =
          account != null
              && account.rights().values().stream().anyMatch(right -> right != Account.Right.READ);
    }

    /// Reads the rest of a message whose length has been read. Waits for memory until the socket is
    /// closed.
    Message read(int length, DataInputStream in, Socket socket) throws IOException {
      byte[] bytes = new byte[Integer.BYTES];
      while (bytes.length < length) {
        int filled = bytes.length;
        int capacity = Math.min(length, Math.max(SMALL_BYTES, 2 * filled));
        if (filled > Integer.BYTES) {
          reserve(capacity - filled, socket);
        }
        bytes = Arrays.copyOf(bytes, capacity);
        in.readFully(bytes, filled, capacity - filled);
      }
      return new Message(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(length));
    }

    private void reserve(int bytes, Socket socket) throws SocketException {
      while (!overdrawn && !share.tryReserve(bytes)) {
        pause(socket);
        overdrawn = writes && overdraft.tryAcquire();
      }
      while (!memory.tryReserve(bytes)) {
        pause(socket);
      }
    }

    private static void pause(Socket socket) throws SocketException {
      if (socket.isClosed()) {
        throw new SocketException("closed while waiting for memory");
      }
      LockSupport.parkNanos(RETRY.toNanos());
    }

    @Override
    public void close() {
      share.close();
      if (overdrawn) {
        overdraft.release();
      }
    }
  }
}
