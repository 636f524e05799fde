package dev.pinfold.replication.log;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// How Ratis is to work.
///
/// @param storage its directory
/// @param election the least silence of a leader after which another is elected
/// @param logBytes to which the log is kept
public record RaftSettings(Path storage, Duration election, long logBytes) {

  private static final long SEGMENT_BYTES_MAX = 8 << 20;

  RaftProperties properties(InetSocketAddress address) {
    RaftProperties p = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(p, List.of(storage.toFile()));
    GrpcConfigKeys.Server.setHost(p, address.getHostString());
    GrpcConfigKeys.Server.setPort(p, address.getPort());
    // One thread, so that proposals are appended in their order.
    RaftServerConfigKeys.ThreadPool.setClientCached(p, false);
    RaftServerConfigKeys.ThreadPool.setClientSize(p, 1);
    // The engine bounds what is under way, and nothing is proposed twice.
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
    Rpc.setRequestTimeout(p, TimeDuration.valueOf(10, TimeUnit.SECONDS));
    RaftServerConfigKeys.setStagingTimeout(p, TimeDuration.valueOf(10, TimeUnit.SECONDS));
    // A leader that lost its majority may be the only one that can be elected.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, least.multiply(2));
    // A process that stood still goes on.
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
    // Else each entry is followed by one that says it is committed, with a sync of its own.
    Log.setLogMetadataEnabled(p, false);
    Log.Appender.setInstallSnapshotEnabled(p, false);
  }
}
