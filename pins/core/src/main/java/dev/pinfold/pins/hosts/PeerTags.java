package dev.pinfold.pins.hosts;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Caches the tags that the operator has given to peers, which [Enrollments] stores. Thread-safe.
public final class PeerTags {
  private final Enrollments enrollments;
  private volatile Map<String, Map<String, String>> tags;

  public PeerTags(Enrollments enrollments) {
    this.enrollments = enrollments;
    this.tags = new ConcurrentHashMap<>(enrollments.allTags());
  }

  /// Reads the changes of other servers.
  public synchronized void refresh() {
    tags = new ConcurrentHashMap<>(enrollments.allTags());
  }

  /// Reads the changes of one peer.
  public synchronized void refresh(String peer) {
    Map<String, String> stored = enrollments.tagsOf(peer);
    tags.compute(peer, (_, _) -> stored);
  }

  /// See [Enrollments#tagsOf].
  public @Nullable Map<String, String> of(String peer) {
    return tags.get(peer);
  }

  /// See [Enrollments#setTags].
  public void set(String peer, Map<String, String> given) {
    enrollments.setTags(peer, given);
    refresh(peer);
  }

  /// See [Enrollments#peerRemoved].
  public void peerRemoved(String peer, Map<String, String> lastTags) {
    enrollments.peerRemoved(peer, lastTags);
  }
}
