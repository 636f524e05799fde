package dev.pinfold.pins.tracking;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.names.NameError;
import dev.pinfold.pins.names.NamePath;
import dev.pinfold.pins.names.Resolution;
import dev.pinfold.pins.names.Resolution.Mark;
import dev.pinfold.pins.names.Resolution.Target;
import dev.pinfold.pins.service.PinService;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Follows a chain of names one step at a time, so that every IPNS record in it is compared with
/// the newest one seen before, and every name is checked against the denylist.
///
/// @param timeout the limit for a whole chain
record ChainResolver(NameResolver resolver, PinService pins, Duration timeout, Clock clock) {

  private static final int NAMES_MAX = 8;
  private static final int MARKS_MAX = 32;

  /// Returns the state after one attempt. A failed attempt keeps the previous target.
  Resolution resolve(NamePath path, Resolution before) {
    List<Mark> marks = new ArrayList<>(before.marks());
    try {
      Target target = follow(path, before, marks);
      Instant now = clock.instant();
      return new Resolution(target, marks, now, now, null);
    } catch (ProblemException e) {
      Instant now = clock.instant();
      return new Resolution(
          before.target(), marks, now, before.succeeded(), NameError.of(e.problem(), now, null));
    }
  }

  private Target follow(NamePath start, Resolution before, List<Mark> marks) {
    Interval limit = Interval.started(clock, timeout);
    List<String> visited = new ArrayList<>();
    NamePath path = start;
    while (path.kind() != NamePath.Kind.CONTENT) {
      pins.checkPath(path.toString());
      if (visited.size() == NAMES_MAX || visited.contains(path.root())) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.LIMIT,
                ErrorCodes.NAME_CHAIN_TOO_LONG,
                "the name leads to a loop, or through more than " + NAMES_MAX + " names"));
      }
      visited.add(path.root());
      if (path.kind() == NamePath.Kind.DNSLINK) {
        path = path.follow(resolver.dnsLink(path.root(), remaining(limit)));
      } else {
        NameResolver.IpnsRecord record = resolver.ipns(path.root(), remaining(limit));
        advance(marks, new Mark(path.root(), record.sequence(), record.validity()), visited);
        path = path.follow(record.value());
      }
    }
    String value = path.toString();
    pins.checkPath(value);
    Target known = before.target();
    if (known != null && known.path().equals(value)) {
      return known;
    }
    return new Target(
        value,
        path.segments().isEmpty()
            ? Cid.parse(path.root())
            : resolver.content(value, remaining(limit)));
  }

  /// Replaces the mark of a name. The oldest mark outside the current chain makes room.
  private static void advance(List<Mark> marks, Mark found, List<String> chain) {
    int position = marks.stream().map(Mark::name).toList().indexOf(found.name());
    if (position < 0) {
      marks.add(found);
      if (marks.size() > MARKS_MAX) {
        marks.remove(
            marks.stream().filter(mark -> !chain.contains(mark.name())).findFirst().orElseThrow());
      }
    } else if (found.isOlderThan(marks.get(position))) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.STALE_NAME_RECORD,
              "the network returned an IPNS record that is older than one seen before; if you have"
                  + " published it, publish again with a higher sequence number"));
    } else {
      marks.set(position, found);
    }
  }

  private Duration remaining(Interval limit) {
    Duration left = limit.remaining();
    if (left.toMillis() <= 0) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED,
              ErrorCodes.DAEMON_TIMEOUT,
              "The IPFS daemon did not respond in time."));
    }
    return left;
  }
}
