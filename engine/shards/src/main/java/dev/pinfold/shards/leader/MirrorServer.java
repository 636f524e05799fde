package dev.pinfold.shards.leader;

import dev.pinfold.replication.Leadership;
import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.Objects;

/// Extends the directory's leader with the mirrors of collections; see
/// [dev.pinfold.documents.ShardIsolation].
public final class MirrorServer implements Leader {
  private final Leadership leadership;
  private final Leader directory;

  /// The versions are stored separately, because servers poll them.
  private final RecordStore versions;

  private final RecordStore mirrors;

  /// @param directory serves all other requests
  public MirrorServer(Leadership leadership, Leader directory) {
    this.leadership = leadership;
    this.directory = directory;
    this.versions = new RecordStore(leadership.database(), "mirror-version");
    this.mirrors = new RecordStore(leadership.database(), "mirror");
  }

  @Override
  public void answer(Request request, Caller caller) {
    switch (request) {
      case Request.ReadMirror read -> caller.reply(leadership.use(_ -> read(read)));
      case Request.WriteMirror write -> caller.reply(leadership.use(_ -> write(write)));
      default -> directory.answer(request, caller);
    }
  }

  private synchronized Reply.Mirrored read(Request.ReadMirror read) {
    Reply.Mirrored stored =
        read.documents() ? mirrors.get(read.collection(), Reply.Mirrored.class) : null;
    return stored != null
        ? stored
        : new Reply.Mirrored(versions.get(read.collection(), String.class), null);
  }

  private synchronized boolean write(Request.WriteMirror write) {
    String name = write.collection();
    if (!Objects.equals(write.expected(), versions.get(name, String.class))) {
      return false;
    }
    return leadership
        .database()
        .transact(
            transaction -> {
              versions.put(transaction, name, write.version());
              mirrors.delete(transaction, name);
              mirrors.put(
                  transaction, name, new Reply.Mirrored(write.version(), write.documents()));
              return true;
            });
  }

  @Override
  public void retire() {
    directory.retire();
  }

  @Override
  public boolean hasEnded() {
    return directory.hasEnded();
  }

  @Override
  public void close() {
    directory.close();
  }
}
