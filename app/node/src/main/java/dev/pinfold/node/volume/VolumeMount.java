package dev.pinfold.node.volume;

import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.keys.Keys;
import dev.pinfold.volumes.replica.Promotion;
import dev.pinfold.volumes.replica.Side;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.ZfsCommand;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server's mounted ZFS dataset. Its encryption key is loaded before the database opens and
/// unloaded after the database closes.
/// @param loadedKey whether this process loaded the key
public record VolumeMount(Volume volume, boolean loadedKey) {

  private static final Logger LOG = LoggerFactory.getLogger(VolumeMount.class);

  /// Prepares a dataset for writing.
  /// @param data the server's data directory
  /// @throws ProblemException `dataset_fenced` if a replica was promoted, or if the dataset is
  ///     missing or unmounted, or its key is unusable
  public static VolumeMount prepare(Volume volume, Path data) {
    DatasetName dataset = volume.place().dataset();
    Promotion.verifyWritable(new Side(volume.zfs(), dataset));
    VolumeMount mount = new VolumeMount(volume, loadKey(volume, dataset));
    try {
      volume.verifyMounted(data);
    } catch (RuntimeException e) {
      mount.release();
      throw e;
    }
    return mount;
  }

  private static boolean loadKey(Volume volume, DatasetName dataset) {
    Keys keys = new Keys(volume.zfs());
    if (volume.shard().key() == null || keys.isLoaded(dataset)) {
      return false;
    }
    keys.load(dataset, volume.shard().key());
    LOG.atInfo().addKeyValue("dataset", dataset).log("encryption key loaded");
    volume.zfs().tool().run(ZfsCommand.zfs(dataset, "mount", dataset));
    return true;
  }

  /// Unloads the key if this instance loaded it. The database must be closed.
  public void release() {
    if (!loadedKey) {
      return;
    }
    DatasetName dataset = volume.place().dataset();
    try {
      volume.zfs().tool().run(ZfsCommand.zfs(dataset, "unmount", dataset));
      new Keys(volume.zfs()).unload(dataset);
      LOG.atInfo().addKeyValue("dataset", dataset).log("encryption key unloaded");
    } catch (ProblemException e) {
      // Another process is using the dataset. This must not prevent shutdown.
      LOG.atWarn()
          .setCause(e)
          .addKeyValue("dataset", dataset)
          .log("cannot unload the encryption key; run `pinfold zfs key unload`");
    }
  }
}
