package dev.pinfold.replication.log;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// The Ratis configuration.
///
/// @param storage the Ratis storage directory
/// @param election the minimum election timeout
/// @param logBytes the maximum size of the Raft log
public record RaftSettings(Path storage, Duration election, long logBytes) {

  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private static final long SEGMENT_BYTES_MAX = 8 << 20;

  RaftProperties properties() {
    RaftProperties p = new RaftProperties();
    RaftConfigKeys.Rpc.setType(p, new PacedGrpc());
    RaftServerConfigKeys.setStorageDir(p, List.of(storage.toFile()));
    // A single thread keeps proposals in order.
    RaftServerConfigKeys.ThreadPool.setClientCached(p, false);
    RaftServerConfigKeys.ThreadPool.setClientSize(p, 1);
    // The engine limits the proposals in flight, and never retries one.
    RaftServerConfigKeys.Write.setByteLimit(p, SizeInBytes.valueOf("2GB"));
    RaftServerConfigKeys.RetryCache.setExpiryTime(p, TimeDuration.ONE_SECOND);
    times(p);
    log(p);
    return p;
  }

  private void times(RaftProperties p) {
    TimeDuration least = TimeDuration.valueOf(election.toMillis(), TimeUnit.MILLISECONDS);
    Rpc.setTimeoutMin(p, least);
    Rpc.setTimeoutMax(p, least.multiply(1.6));
    Rpc.setRequestTimeout(p, TimeDuration.valueOf(REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    RaftServerConfigKeys.setStagingTimeout(p, TimeDuration.valueOf(10, TimeUnit.SECONDS));
    // A leader that lost its majority may be the only electable member, so keep this wait short.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, least.multiply(2));
    // Do not shut down after a long process pause.
    RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.valueOf(365, TimeUnit.DAYS));
    Log.Appender.setRetryPolicy(p, "1ms,3, 200ms," + Integer.MAX_VALUE / 2);
    Log.Appender.setWaitTimeMin(p, TimeDuration.ZERO);
  }

  private void log(RaftProperties p) {
    SizeInBytes segment = SizeInBytes.valueOf(Math.min(SEGMENT_BYTES_MAX, logBytes / 8));
    Log.setSegmentSizeMax(p, segment);
    Log.setPreallocatedSize(p, SizeInBytes.valueOf(segment.getSize() / 8));
    Log.setSegmentCacheNumMax(p, 2);
    Log.setPurgeGap(p, 1);
    // Otherwise every entry is followed by a commit marker, which needs its own fsync.
    Log.setLogMetadataEnabled(p, false);
    Log.Appender.setInstallSnapshotEnabled(p, false);
  }
}
