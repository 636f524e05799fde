package dev.pinfold.shards.wire;

import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Link;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The server side of a link: receives requests and sends responses. For use by one thread at a
/// time.
public record Caller(Link link) {
  /// Returns the next request, or null if none arrives before the timeout.
  ///
  /// @throws ProblemException [Link#BROKEN]
  public @Nullable Request next(Duration timeout) {
    Frames.Message message = Frames.poll(link, timeout);
    return message == null ? null : Json.decode(message.json(), Request.class);
  }

  public void reply(Object reply) {
    Frames.send(link, reply);
  }

  public void refuse(ProblemException failure) {
    Frames.send(link, failure.problem());
  }
}
