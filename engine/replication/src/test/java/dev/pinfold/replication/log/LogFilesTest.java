package dev.pinfold.replication.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The end that a crash leaves is told from damage, in a segment that Ratis has written.
class LogFilesTest {

  private static final int ENTRIES = 6;

  @TempDir Path directory;
  private Path segment;
  private byte[] whole;

  @BeforeEach
  void write() throws IOException {
    Path current = Files.createDirectories(directory.resolve("id/current"));
    Files.writeString(current.resolve("raft-meta"), "term=1\nvotedFor=\n");
    segment = current.resolve("log_inprogress_0");
    try (var out =
        new SegmentedRaftLogOutputStream(
            segment.toFile(), false, 1 << 20, 1 << 16, ByteBuffer.allocateDirect(1 << 16))) {
      for (int i = 0; i < ENTRIES; i++) {
        out.write(
            LogEntryProto.newBuilder()
                .setTerm(2)
                .setIndex(i)
                .setStateMachineLogEntry(
                    StateMachineLogEntryProto.newBuilder()
                        .setLogData(ByteString.copyFromUtf8("x".repeat(400))))
                .build());
      }
    }
    whole = Files.readAllBytes(segment);
  }

  private void prepare(long term, long index, boolean foreign) throws IOException {
    new LogFiles(directory, "id")
        .prepare(
            new Position(term, index, 0, new TreeMap<>(), new Charter(new TreeMap<>(), 0, 0)),
            foreign);
  }

  private int entries() throws IOException {
    AtomicInteger count = new AtomicInteger();
    new LogFiles(directory, "id").read(_ -> count.incrementAndGet());
    return count.get();
  }

  @Test
  void aWriteThatStoppedAtASectorIsCutOff() throws IOException {
    for (int end = 512; end < whole.length; end += 512) {
      Files.write(segment, Arrays.copyOf(Arrays.copyOf(whole, end), 8_192));
      prepare(2, 0, false);
      assertEquals(end * ENTRIES / whole.length, entries());
      assertTrue(Files.size(segment) <= end);
    }
  }

  @Test
  void everyFlippedBitIsDamage() throws IOException {
    Random random = new Random(1);
    for (int at = 0; at < whole.length; at++) {
      for (int bit = whole[at] == 'x' ? 7 + random.nextInt(20) : 0; bit < 8; bit++) {
        byte[] damaged = Arrays.copyOf(whole, 8_192);
        damaged[at] ^= (byte) (1 << bit);
        Files.write(segment, damaged);
        assertThrows(ProblemException.class, this::entries, "bit " + bit + " of byte " + at);
      }
    }
  }

  @Test
  void itMayEndOnlyBeforeAPositionThatCameFromAnother() throws IOException {
    prepare(2, 3, true);
    assertEquals(ENTRIES, entries());
    assertThrows(ProblemException.class, () -> prepare(2, ENTRIES, false));
    prepare(3, 3, true);
    assertEquals(0, entries());
  }
}
