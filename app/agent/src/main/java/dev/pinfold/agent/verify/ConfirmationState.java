package dev.pinfold.agent.verify;

import dev.pinfold.agent.protocol.Heartbeat;
import org.jspecify.annotations.Nullable;

/// The confirmation that the server requests, and the agent's progress on it. See `PROTOCOL.md`.
///
/// Thread-safe.
public final class ConfirmationState {

  /// A requested confirmation. Its result is void once the generation or the id has changed.
  record Round(long generation, long id) {}

  /// A sync that is due.
  ///
  /// @param time the server's time that the agent may report afterwards
  /// @param dirty whether the agent may have reported an unsynced replica since the previous sync
  record Sync(Round round, long time, boolean dirty) {}

  private long generation;
  private @Nullable Round round;
  private boolean complete;
  private long serverTime;
  private long synced;
  private boolean dirty;

  public synchronized Heartbeat.Confirmation progress() {
    return new Heartbeat.Confirmation(
        generation, round != null && complete ? round.id() : 0, synced);
  }

  /// Withdraws the confirmation, because the daemon may have lost content.
  public synchronized void withdraw() {
    generation++;
    start(null);
  }

  /// Records the response to a heartbeat, unless the confirmation was withdrawn after it was sent.
  public synchronized void requested(
      Heartbeat.Confirmation sent, Heartbeat.ConfirmationRequest request) {
    if (sent.generation() == generation) {
      Round next = request.id() == 0 ? null : new Round(generation, request.id());
      if (next == null || !next.equals(round)) {
        start(next);
      }
      serverTime = request.time();
      notifyAll();
    }
  }

  private synchronized void start(@Nullable Round next) {
    round = next;
    complete = false;
    synced = 0;
    dirty = true;
  }

  /// Must be called before a replica that is not synced is reported to the server.
  public synchronized void markDirty() {
    dirty = true;
  }

  /// Waits until a confirmation is due.
  synchronized Round awaitRound() throws InterruptedException {
    while (round == null || complete) {
      wait();
    }
    return round;
  }

  synchronized boolean isCurrent(Round other) {
    return other.equals(round);
  }

  synchronized void completed(Round done) {
    complete |= isCurrent(done);
    notifyAll();
  }

  /// Waits until the confirmation is complete and the server has sent a new time.
  synchronized Sync awaitSync() throws InterruptedException {
    while (round == null || !complete || serverTime == 0) {
      wait();
    }
    Sync due = new Sync(round, serverTime, dirty);
    serverTime = 0;
    dirty = false;
    return due;
  }

  /// Records a finished sync, and returns whether it was the first of the current confirmation.
  synchronized boolean synced(Sync done) {
    if (!isCurrent(done.round())) {
      return false;
    }
    boolean first = synced == 0;
    synced = done.time();
    return first;
  }
}
