package dev.pinfold.shards.wire;

import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Link;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The other end of a link, for the node that answers. For one thread at a time.
public record Caller(Link link) {
  /// Its next request; null if none comes in time.
  ///
  /// @throws ProblemException [Link#BROKEN]
  public @Nullable Request next(Duration patience) {
    Frames.Message message = Frames.poll(link, patience);
    return message == null ? null : Json.decode(message.json(), Request.class);
  }

  public void reply(Object reply) {
    Frames.send(link, reply);
  }

  public void refuse(ProblemException failure) {
    Frames.send(link, failure.problem());
  }
}
