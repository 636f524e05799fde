package dev.pinfold.node.relay;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.uploads.PartDirectory;
import dev.pinfold.http.uploads.RemoteParts;
import dev.pinfold.replication.ClusterStatus;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.link.Link;
import java.nio.ByteBuffer;
import java.time.Duration;

/// Copies the file of a resumable upload from a former leader to the current one, over the cluster
/// port. Thread-safe.
public final class PartRelay implements RemoteParts {

  /// The sender checks the end of its file before it responds.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final String name;
  private final Member member;
  private final PartDirectory parts;

  PartRelay(String name, Member member, PartDirectory parts) {
    this.name = name;
    this.member = member;
    this.parts = parts;
  }

  @Override
  public Result fetch(String file, PartDirectory.Receiver receiver) {
    ClusterStatus status = member.status();
    Result result = Result.ABSENT;
    for (ClusterStatus.Seen other : status.members()) {
      if (other.name().equals(name)) {
        continue;
      }
      if (other.report() == null) {
        result = Result.UNREACHABLE;
        continue;
      }
      boolean begun = false;
      try (Link link =
          member.open(
              new Member.Leader(other.name(), other.address(), status.self().cluster(), 0))) {
        link.send(Frame.of(Frame.UPLOAD_PART, file));
        Frame frame = new Frame(link.receive(TIMEOUT));
        for (; frame.kind() == Frame.DATA; frame = new Frame(link.receive(TIMEOUT))) {
          begun = true;
          byte[] content = frame.content();
          receiver.accept(content, content.length);
        }
        if (frame.kind() == Frame.END) {
          return Result.COPIED;
        }
      } catch (ProblemException e) {
        if (!e.problem().code().equals(Link.BROKEN)) {
          throw e;
        }
        if (begun) {
          return Result.UNREACHABLE;
        }
        result = Result.UNREACHABLE;
      }
    }
    return result;
  }

  void answer(Link link, Frame request) {
    boolean found =
        parts.send(
            request.json(String.class),
            (bytes, count) ->
                link.send(Frame.of(Frame.DATA, null, ByteBuffer.wrap(bytes, 0, count))));
    link.send(Frame.of(found ? Frame.END : Frame.UNTOUCHED, null));
  }
}
