package dev.pinfold.pins.move;

import dev.pinfold.pins.records.AsText;
import java.time.Instant;

/// The persistent state of a move, which is enough to resume after a crash at any point.
///
/// @param from the store that was active when the move started
/// @param epoch increases with every switch
/// @param cursor the CID after which copying or comparing resumes; empty at the start
/// @param number the number of the last replicated change
/// @param copied the number of copied pins
/// @param compared the number of pins compared in this pass
/// @param differing the number of compared pins that differed with no change in flight
/// @param rate the maximum number of pins copied or compared per second; 0 for no limit
/// @param started when the move started
/// @param operations the time up to which operations have been copied
public record MoveState(
    String from,
    String to,
    Phase phase,
    boolean paused,
    long epoch,
    String cursor,
    long number,
    long copied,
    long compared,
    long differing,
    int rate,
    @AsText Instant started,
    @AsText Instant operations) {

  static MoveState begin(String from, String to, long number, int rate, Instant now) {
    return new MoveState(
        from, to, Phase.COPYING, false, 0, "", number, 0, 0, 0, rate, now, Instant.EPOCH);
  }

  /// Name of the store that serves.
  public String serving() {
    return phase == Phase.SOAKING || phase == Phase.FINALISED ? to : from;
  }

  MoveState with(Phase next) {
    return where(next, epoch, paused, "", number);
  }

  MoveState withPaused(boolean now) {
    return where(phase, epoch, now, cursor, number);
  }

  MoveState withNumber(long now) {
    return where(phase, epoch, paused, cursor, now);
  }

  /// After a switch: the follower runs the other way, from `next`.
  MoveState switched(Phase now, long next) {
    return where(now, epoch + 1, false, "", next);
  }

  MoveState withCopied(String now, long more) {
    return done(now, copied + more, compared, differing);
  }

  /// Progress of a pass; an empty cursor begins one.
  MoveState withCompared(String now, long sum, long different) {
    return done(now, copied, sum, different);
  }

  MoveState withRate(int now) {
    return with(now, operations);
  }

  MoveState withOperations(Instant now) {
    return with(rate, now);
  }

  /// The same at another place.
  private MoveState where(Phase phase, long epoch, boolean paused, String cursor, long number) {
    return new MoveState(
        from,
        to,
        phase,
        paused,
        epoch,
        cursor,
        number,
        copied,
        compared,
        differing,
        rate,
        started,
        operations);
  }

  /// The same with more work done.
  private MoveState done(String cursor, long copied, long compared, long differing) {
    return new MoveState(
        from,
        to,
        phase,
        paused,
        epoch,
        cursor,
        number,
        copied,
        compared,
        differing,
        rate,
        started,
        operations);
  }

  private MoveState with(int rate, Instant operations) {
    return new MoveState(
        from,
        to,
        phase,
        paused,
        epoch,
        cursor,
        number,
        copied,
        compared,
        differing,
        rate,
        started,
        operations);
  }
}
