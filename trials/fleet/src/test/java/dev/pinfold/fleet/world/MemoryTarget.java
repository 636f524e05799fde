package dev.pinfold.fleet.world;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinfold.backup.targets.Target;
import dev.pinfold.fleet.kubo.Block;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The content backup's object store. Other threads run, or the server dies, around each write.
final class MemoryTarget implements Target {
  boolean down;

  private final World world;

  /// The bytes of each object as Latin-1 text, which can be searched.
  private final NavigableMap<String, String> objects = new TreeMap<>();

  /// The objects on a share that is not mounted; null while it is.
  private @Nullable NavigableMap<String, String> unmounted;

  /// When an object was last written.
  long writtenAt;

  MemoryTarget(World world) {
    this.world = world;
  }

  static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  /// Flips a bit in each occurrence of a block.
  static String corrupt(String bytes, Block block) {
    byte[] flipped = block.data().clone();
    flipped[flipped.length - 1] ^= 1;
    return bytes.replace(text(block.data()), text(flipped));
  }

  void corrupt(Block block) {
    share().replaceAll((_, bytes) -> corrupt(bytes, block));
  }

  private NavigableMap<String, String> share() {
    return unmounted == null ? objects : unmounted;
  }

  boolean isMounted() {
    return unmounted == null;
  }

  /// Leaves an empty destination, as an unmounted share does.
  void unmount() {
    unmounted = new TreeMap<>(objects);
    objects.clear();
  }

  /// Brings the objects back, which hides those that were written in their place.
  void mount() {
    objects.clear();
    objects.putAll(unmounted);
    unmounted = null;
  }

  /// Loses the unmounted objects permanently.
  void abandonShare() {
    unmounted = null;
  }

  /// Returns whether some object has a block, without using the archive's code.
  boolean has(Block block) {
    String section = text(block.cid().bytes()) + text(block.data());
    return share().values().stream().anyMatch(bytes -> bytes.contains(section));
  }

  private void reach() throws IOException {
    world.scheduler.delay();
    if (down) {
      throw new IOException("Connection refused");
    }
  }

  @Override
  public void put(String name, byte[] bytes) throws IOException {
    reach();
    objects.put(name, text(bytes));
    world.scheduler.trace(() -> "target writes " + name);
    writtenAt = world.scheduler.now();
    reach();
  }

  @Override
  public boolean putIfAbsent(String name, byte[] bytes) throws IOException {
    reach();
    boolean stored = objects.putIfAbsent(name, text(bytes)) == null;
    world.scheduler.trace(() -> "target creates " + name);
    writtenAt = stored ? world.scheduler.now() : writtenAt;
    reach();
    return stored;
  }

  @Override
  public byte @Nullable [] get(String name) throws IOException {
    reach();
    String bytes = objects.get(name);
    return bytes == null ? null : bytes.getBytes(ISO_8859_1);
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    if (down) {
      reach();
    }
    SortedMap<String, Long> sizes = new TreeMap<>();
    objects
        .subMap(folder + "/", folder + "0")
        .forEach(
            (name, bytes) -> {
              if (name.lastIndexOf('/') == folder.length()) {
                sizes.put(name, (long) bytes.length());
              }
            });
    return sizes;
  }

  @Override
  public void delete(List<String> names) throws IOException {
    reach();
    world.scheduler.trace(() -> "target deletes " + names);
    names.forEach(objects::remove);
    reach();
  }

  @Override
  public String location() {
    return "memory";
  }

  @Override
  public void close() {}
}
