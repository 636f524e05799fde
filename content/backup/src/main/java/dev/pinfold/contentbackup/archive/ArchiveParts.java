package dev.pinfold.contentbackup.archive;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.pins.service.Services;
import org.jspecify.annotations.Nullable;

/// The components of one archive that requests and maintenance tasks share.
record ArchiveParts(
    Services services,
    ArchiveOptions options,
    PackStore store,
    ArchiveState state,
    ContentIndex index,
    PackPublisher publisher,
    PackReader reader,
    Ownership ownership) {

  static ArchiveParts of(
      Target target, byte @Nullable [] key, Services services, ArchiveOptions options) {
    PackStore store = new PackStore(target, key);
    ArchiveState state = new ArchiveState(services.registry(), services.clock());
    ContentIndex index = new ContentIndex(services, state, options);
    return new ArchiveParts(
        services,
        options,
        store,
        state,
        index,
        new PackPublisher(store, index, services.clock(), options.random()),
        new PackReader(store, index),
        new Ownership(
            new Archive(target, key)
                .within(PackStore.ROOT)
                .withStandingLeasesIf(services.store()::isUpgraded),
            store,
            index,
            state,
            services,
            options));
  }

  /// Runs maintenance that keeps up to three segments in memory.
  void withMemory(Runnable work) {
    String client = "content backup maintenance";
    long bytes = 3L * options.segmentBytes();
    options.memory().charge(client, bytes);
    try {
      work.run();
    } finally {
      options.memory().release(client, bytes);
    }
  }
}
