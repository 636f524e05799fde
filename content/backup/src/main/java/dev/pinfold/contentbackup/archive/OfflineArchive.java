package dev.pinfold.contentbackup.archive;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import java.util.SortedMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a content backup without a server or a store. It writes nothing to the target.
public final class OfflineArchive {

  private final PackStore store;
  private final Archive archive;
  private final Consumer<String> onDamage;

  /// @param key 32 bytes, or null if the backup is not encrypted
  /// @param onDamage receives the name of each missing or damaged object; reading then continues
  public OfflineArchive(Target target, byte @Nullable [] key, Consumer<String> onDamage) {
    this.store = new PackStore(target, key);
    this.archive = new Archive(target, key).within(PackStore.ROOT);
    this.onDamage = onDamage;
  }

  /// Lists the pins of all manifests. A CID with several copies is repeated.
  ///
  /// @throws ProblemException `backup_missing`, `backup_key`, `backup_unreachable`
  public void forEachPin(BiConsumer<Cid, PinMode> action) {
    forEachPack(
        (pack, listing) -> {
          Manifest manifest = manifest(pack, listing);
          if (manifest != null) {
            manifest.entries().forEach(entry -> action.accept(entry.cid(), entry.mode()));
          }
        });
  }

  /// Copies all packs without encryption, and returns the number of CAR files. It includes files
  /// without a manifest, which Kubo can still import.
  ///
  /// @throws ProblemException `backup_missing`, `backup_key`, `backup_unreachable`
  public long decryptTo(Target destination) {
    if (destination.location().equals(store.location())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.BACKUP_TARGET_UNSUITABLE,
              "the output directory is the backup itself: choose another one"));
    }
    PackStore plain = new PackStore(destination, null);
    LongAdder files = new LongAdder();
    forEachPack(
        (pack, listing) -> {
          Manifest manifest = manifest(pack, listing);
          int objects = manifest == null ? listing.objects.length() : manifest.objects();
          for (int object = 0; object < objects; object++) {
            byte[] file = store.object(pack, object);
            if (manifest == null ? file.length == 0 : !manifest.damagedIn(object, file).isEmpty()) {
              onDamage.accept(PackStore.objectName(pack, object));
            }
            if (file.length > 0) {
              plain.putObject(pack, object, file);
              files.increment();
            }
          }
          if (manifest != null) {
            plain.putManifest(manifest);
          }
        });
    return files.sum();
  }

  private @Nullable Manifest manifest(String pack, PackStore.Listing listing) {
    Manifest manifest = store.manifest(pack);
    if (manifest == null && listing.hasManifest) {
      onDamage.accept(PackStore.manifestName(pack));
    }
    return manifest;
  }

  private void forEachPack(BiConsumer<String, PackStore.Listing> action) {
    boolean empty = true;
    for (int folder = 0; folder < PackStore.FOLDERS; folder++) {
      SortedMap<String, PackStore.Listing> packs = store.list(folder);
      packs.forEach(action);
      empty &= packs.isEmpty();
    }
    // Reading the claim reports a missing or superfluous key, with which no names match.
    if (empty && archive.database() == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.BACKUP_MISSING,
              "there is no content backup at " + store.location()));
    }
  }
}
