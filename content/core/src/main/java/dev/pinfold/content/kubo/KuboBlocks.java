package dev.pinfold.content.kubo;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Kubo's commands that read and write blocks. None of them removes a block. Thread-safe.
public final class KuboBlocks {

  /// Daemons exchange blocks of up to 2 MiB, but can be forced to store larger ones.
  private static final int BYTES_MAX = 32 << 20;

  /// The default of `Datastore.BlockKeyCacheSize`.
  private static final int CACHED_KEYS = 64 << 10;

  private static final int KEYS_PER_CALL = 2_048;

  /// An eviction fails if another client of the daemon reads the block meanwhile.
  private static final int EVICTIONS_MAX = 2;

  /// The start of a raw CID in hexadecimal, which lacks the last 8 bytes of its digest.
  private static final String ABSENT_CID = "f01551214" + "00".repeat(12);

  /// Limits the memory for local blocks, which hundreds of work items can read at once.
  private final Semaphore readers = new Semaphore(8, true);

  private final KuboRpc rpc;
  private final KuboTimeouts timeouts;
  private final ReentrantLock eviction = new ReentrantLock(true);

  /// The block whose key is being evicted. Reading it would keep the key in the cache.
  private volatile @Nullable Multihash evicting;

  KuboBlocks(KuboRpc rpc, KuboTimeouts timeouts) {
    this.rpc = rpc;
    this.timeouts = timeouts;
  }

  /// Returns whether the daemon has a block and can read it.
  public boolean has(String cid) {
    try {
      rpc.object(offline("block/stat").arg(cid), Deadline.in(timeouts.call()));
      return true;
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)) {
        return false;
      }
      throw e;
    }
  }

  /// Streams the raw CIDs of all local blocks.
  public void list(Consumer<String> blocks) {
    RpcCall call = RpcCall.of("refs/local");
    Deadline deadline = Deadline.in(timeouts.call());
    rpc.lines(
        call,
        deadline,
        line -> {
          blocks.accept(KuboClient.ref(call, line));
          deadline.extend();
        });
  }

  /// Returns the stored bytes of a block, which the daemon does not hash by default.
  public byte[] read(Cid cid) {
    RpcCall call = offline("block/get").arg(cid.toString());
    if (!Objects.equals(cid.multihash(), evicting)) {
      readers.acquireUninterruptibly();
      try {
        return bytes(call, timeouts.call());
      } finally {
        readers.release();
      }
    }
    eviction.lock();
    try {
      return bytes(call, timeouts.call());
    } finally {
      eviction.unlock();
    }
  }

  /// Returns a local block converted to DAG-CBOR.
  public byte[] readAsCbor(Cid cid) {
    return bytes(
        offline("dag/get").with("output-codec", "dag-cbor").arg(cid.toString()), timeouts.call());
  }

  /// Returns a block, which the daemon fetches if it is missing. Fails with `daemon_timeout` after
  /// [KuboTimeouts#pinStall()].
  public byte[] fetch(Cid cid) {
    return bytes(RpcCall.of("block/get").arg(cid.toString()), timeouts.pinStall());
  }

  /// Like [#fetch], but also for a block that the daemon has and fails to read.
  ///
  /// Kubo asks other daemons after a read error only for the chunks of a file. This method
  /// therefore reads an inline file whose only chunk is the block.
  public byte[] fetchUnreadable(Cid cid) {
    byte[] link = Cid.v1(Cid.RAW, cid.multihash()).bytes();
    // PBNode {Links: [{Hash: link}], Data: UnixFS {Type: File}}
    ByteArrayOutputStream node = new ByteArrayOutputStream();
    node.writeBytes(new byte[] {0x12, (byte) (link.length + 2), 0x0A, (byte) link.length});
    node.writeBytes(link);
    node.writeBytes(new byte[] {0x0A, 2, 0x08, 2});
    Cid file = Cid.v1(Cid.DAG_PB, Multihash.of(Multihash.IDENTITY, node.toByteArray()));
    return bytes(RpcCall.of("cat").arg(file.toString()), timeouts.pinStall());
  }

  /// Stores a block without a pin. An existing block is overwritten atomically, unless the daemon
  /// has cached its key.
  public void put(Multihash hash, byte[] data) {
    upload(
        RpcCall.once("block/put")
            .with("mhtype", hash.name())
            .with("mhlen", String.valueOf(hash.digestLength()))
            .with("allow-big-block", "true"),
        data);
  }

  /// Returns a local DAG as a CAR file. If a block is missing, a read from the stream fails.
  public InputStream exportCar(Cid root) throws IOException {
    return rpc.stream(offline("dag/export").arg(root.toString()), Deadline.idle(timeouts.quick()));
  }

  /// Stores the blocks of a CAR file without a pin. The daemon verifies their hashes, and may skip
  /// a block of which it has a damaged file.
  public void importCar(byte[] car) {
    upload(
        RpcCall.once("dag/import").with("pin-roots", "false").with("allow-big-block", "true"),
        car,
        timeouts.call());
  }

  /// Overwrites a block, after evicting its key from the daemon's cache if necessary.
  ///
  /// @param intact checks the stored block
  /// @return whether the block is intact afterwards
  public boolean overwrite(Multihash hash, byte[] data, BooleanSupplier intact, Runnable progress)
      throws InterruptedException {
    while (!eviction.tryLock(1, TimeUnit.SECONDS)) {
      progress.run();
    }
    try {
      evicting = hash;
      for (int evictions = 0; ; evictions++) {
        put(hash, data);
        if (intact.getAsBoolean()) {
          return true;
        }
        if (evictions == EVICTIONS_MAX) {
          return false;
        }
        evictCachedKeys(progress);
      }
    } finally {
      evicting = null;
      eviction.unlock();
    }
  }

  /// Stores the block of zero bytes, without a pin.
  ///
  /// @param function the name of a multihash function
  public void putEmpty(String function) {
    upload(RpcCall.once("block/put").with("mhtype", function), new byte[0]);
  }

  /// Replaces the contents of the daemon's key cache by looking up absent blocks. This takes
  /// seconds.
  ///
  /// It is a 2Q cache: keys that were used twice can fill it, and keys that were used once are
  /// entitled to a quarter.
  private void evictCachedKeys(Runnable progress) {
    long first = ThreadLocalRandom.current().nextLong();
    for (int done = 0; done < CACHED_KEYS + CACHED_KEYS / 4; done += KEYS_PER_CALL) {
      StringBuilder cids = new StringBuilder();
      for (int i = done; i < done + KEYS_PER_CALL; i++) {
        cids.repeat(
            ABSENT_CID + HexFormat.of().toHexDigits(first + i) + "\n", i < CACHED_KEYS ? 2 : 1);
      }
      upload(RpcCall.once("refs").with("offline", "true"), cids.toString().getBytes(UTF_8));
      progress.run();
    }
  }

  private static RpcCall offline(String command) {
    return RpcCall.of(command).with("offline", "true");
  }

  private byte[] bytes(RpcCall call, Duration timeout) {
    byte[] data = rpc.bytes(call, Deadline.in(timeout), BYTES_MAX + 1);
    if (data.length > BYTES_MAX) {
      throw KuboClient.failure(
          call, "The block is too large to check.", "it is larger than 32 MiB");
    }
    return data;
  }

  private void upload(RpcCall call, byte[] data) {
    upload(call, data, timeouts.quick());
  }

  private void upload(RpcCall call, byte[] data, Duration timeout) {
    String boundary = UUID.randomUUID().toString();
    String head = "--" + boundary + "\r\nContent-Disposition: form-data; name=\"data\"\r\n\r\n";
    String tail = "\r\n--" + boundary + "--\r\n";
    List<ByteArrayInputStream> parts =
        Stream.of(head.getBytes(UTF_8), data, tail.getBytes(UTF_8))
            .map(ByteArrayInputStream::new)
            .toList();
    rpc.lines(
        call,
        new KuboRpc.Upload(
            "multipart/form-data; boundary=" + boundary,
            new SequenceInputStream(Collections.enumeration(parts))),
        Deadline.in(timeout),
        _ -> {});
  }
}
