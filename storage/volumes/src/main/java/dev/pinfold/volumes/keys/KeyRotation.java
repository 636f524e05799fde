package dev.pinfold.volumes.keys;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.spec.KeySource;
import dev.pinfold.volumes.spec.RotationSpec;
import dev.pinfold.volumes.tool.Dataset;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.FailureType;
import dev.pinfold.volumes.tool.Property;
import dev.pinfold.volumes.tool.Zfs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/// Replaces the key in a dataset's key file with a generated one. The dataset stays in use.
///
/// 1. The old and the new key are synced to the [KeyVersions].
/// 2. The escrow file is synced, if one is configured.
/// 3. `zfs change-key` switches to the new key.
/// 4. The key file is replaced.
///
/// After a crash at any point, one of the versions opens the dataset, and [Keys#load] finds it. A
/// key file that has an older version than the newest marks a rotation that must be resumed.
public final class KeyRotation {

  private static final String CREATION = "creation";
  private static final int PASSPHRASE_MAX = 8192;

  private final Zfs zfs;
  private final Keys keys;
  private final DatasetName dataset;
  private final KeySource.InFile source;
  private final RotationSpec spec;
  private final SecureRandom random = new SecureRandom();

  public KeyRotation(Zfs zfs, DatasetName dataset, KeySource.InFile source, RotationSpec spec) {
    this.zfs = zfs;
    this.keys = new Keys(zfs);
    this.dataset = dataset;
    this.source = source;
    this.spec = spec;
  }

  /// Rotates the key if it has reached its maximum age, or resumes an interrupted rotation.
  ///
  /// @return whether the key file has changed
  /// @throws ProblemException `key_rotation_failed`, or as [Keys#test] and [Keys#change]
  public boolean runIfDue(Instant now) {
    try {
      KeyVersions versions = new KeyVersions(source.file());
      try (FileChannel _ = versions.lock();
          KeyBytes current = KeyReader.read(source)) {
        int position = position(current, versions.list());
        boolean interrupted = position > 0;
        if (!interrupted) {
          if (!isDue(now)) {
            return false;
          }
          keys.test(dataset, current);
          if (position < 0) {
            versions.add(current);
          }
          try (KeyBytes next = new KeyBytes(new byte[KeyBytes.LENGTH])) {
            random.nextBytes(next.bytes());
            versions.add(next);
          }
        }
        switchToNewest(versions);
        return true;
      }
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.UNAVAILABLE,
                  ErrorCodes.KEY_ROTATION_FAILED,
                  "cannot rotate the encryption key: " + Disk.reason(e))
              .with("dataset", dataset.text())
              .with("file", source.file().toString()),
          e);
    }
  }

  /// Returns the index of the version that has a key, or -1.
  private static int position(KeyBytes key, List<KeySource.InFile> versions) {
    for (int i = 0; i < versions.size(); i++) {
      try (KeyBytes version = KeyReader.read(versions.get(i))) {
        if (version.isSame(key)) {
          return i;
        }
      }
    }
    return -1;
  }

  private boolean isDue(Instant now) {
    Dataset found = zfs.dataset(dataset, List.of(Keys.CHANGED, CREATION));
    if (found == null) {
      throw FailureType.NOT_FOUND.failure("change-key", dataset.text(), "");
    }
    Property changed = found.property(Keys.CHANGED);
    long since = (changed.isLocal() ? changed : found.property(CREATION)).number();
    // A change that a wrong clock dated far in the future must not suspend the schedule.
    return Math.abs(now.getEpochSecond() - since) >= spec.every().toSeconds();
  }

  private void switchToNewest(KeyVersions versions) throws IOException {
    KeySource.InFile newest = versions.list().getFirst();
    // A killed process may have renamed the version without syncing its directory.
    Disk.sync(newest.file().resolveSibling("."));
    try (KeyBytes key = KeyReader.read(newest)) {
      if (!keys.opens(dataset, key)) {
        if (spec.escrow() != null) {
          writeEscrow(spec.escrow(), newest.file(), key);
        }
        keys.change(dataset, newest);
      }
      versions.activate(key);
    }
  }

  private void writeEscrow(RotationSpec.EscrowTarget target, Path version, KeyBytes key)
      throws IOException {
    // Hosts with equal dataset names may share the directory, and a retry must reuse the name.
    String name =
        "%s.%s.%s.v%s.escrow"
            .formatted(
                dataset.text().replace('/', '_'),
                zfs.poolGuid(dataset.pool()),
                Files.getLastModifiedTime(version).toInstant().getEpochSecond(),
                version.getFileName());
    char[] passphrase;
    try (InputStream in = Files.newInputStream(target.passphraseFile())) {
      passphrase = Escrow.passphrase(in.readNBytes(PASSPHRASE_MAX));
    }
    try {
      Disk.replace(
          target.directory().resolve(name),
          Escrow.wrap(dataset, key, passphrase, random).getBytes(StandardCharsets.UTF_8));
    } finally {
      Arrays.fill(passphrase, '\0');
    }
  }
}
