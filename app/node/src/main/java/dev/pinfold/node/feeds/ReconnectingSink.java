package dev.pinfold.node.feeds;

import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.util.function.Function;
import java.util.function.Supplier;

/// Replaces a sink when its secret has been rotated. A feed reopens its copy after every failure,
/// so the new secret takes effect at the latest when the system rejects the old one.
class ReconnectingSink implements Sink {
  private final Supplier<Remote> remotes;
  private final Function<Remote, Sink> factory;
  private Remote remote;
  private Sink sink;

  private ReconnectingSink(
      Supplier<Remote> remotes, Function<Remote, Sink> factory, Remote remote, Sink sink) {
    this.remotes = remotes;
    this.factory = factory;
    this.remote = remote;
    this.sink = sink;
  }

  /// Returns a sink that is rebuildable if those of the factory are.
  ///
  /// @param remotes supplies the address with the current secret
  static Sink of(Supplier<Remote> remotes, Function<Remote, Sink> factory) {
    Remote remote = remotes.get();
    Sink sink = factory.apply(remote);
    return sink instanceof Sink.Rebuildable
        ? new WithRebuild(remotes, factory, remote, sink)
        : new ReconnectingSink(remotes, factory, remote, sink);
  }

  /// Returns the sink for the current secret. If a copy of the previous sink is still open, as
  /// during a rebuild, its next call fails and the feed reopens it.
  final Sink current() throws IOException {
    Remote now = remotes.get();
    if (!now.equals(remote)) {
      Sink previous = sink;
      sink = factory.apply(now);
      remote = now;
      previous.close();
    }
    return sink;
  }

  @Override
  public Pace pace() {
    return sink.pace();
  }

  @Override
  public Copy open() throws IOException {
    return current().open();
  }

  @Override
  public void close() throws IOException {
    sink.close();
  }

  private static final class WithRebuild extends ReconnectingSink implements Sink.Rebuildable {
    WithRebuild(
        Supplier<Remote> remotes, Function<Remote, Sink> factory, Remote remote, Sink sink) {
      super(remotes, factory, remote, sink);
    }

    @Override
    public Copy openNext() throws IOException {
      return ((Rebuildable) current()).openNext();
    }

    @Override
    public void promote() throws IOException {
      ((Rebuildable) current()).promote();
    }

    @Override
    public void dropNext() throws IOException {
      ((Rebuildable) current()).dropNext();
    }
  }
}
