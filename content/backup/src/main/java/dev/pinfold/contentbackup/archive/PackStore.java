package dev.pinfold.contentbackup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.backup.Seal;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Names, encrypts, stores and lists the objects of packs on a [Target]. A failure of the target is
/// a `backup_unreachable`.
///
/// Thread-safe.
final class PackStore {

  static final String ROOT = "content";

  /// Packs are spread over folders by the first byte of their ids, to keep listings small.
  static final int FOLDERS = 256;

  /// The objects that exist of one pack.
  static final class Listing {
    final BitSet objects = new BitSet();
    boolean hasManifest;
  }

  private final Target target;
  private final @Nullable Seal seal;
  private final String suffix;
  private final Pattern names;

  PackStore(Target target, byte @Nullable [] key) {
    this.target = target;
    this.seal = key == null ? null : new Seal(key);
    this.suffix = key == null ? "" : ".enc";
    this.names =
        Pattern.compile(
            ROOT
                + "/(..)/(\\1[0-9a-f]{30})(?:\\.manifest|-(\\d{6})\\.car)"
                + Pattern.quote(suffix));
  }

  static String folder(int number) {
    return HexFormat.of().toHexDigits((byte) number);
  }

  static String objectName(String pack, int object) {
    return stem(pack) + String.format(Locale.ROOT, "-%06d.car", object);
  }

  static String manifestName(String pack) {
    return stem(pack) + ".manifest";
  }

  private static String stem(String pack) {
    return ROOT + "/" + pack.substring(0, 2) + "/" + pack;
  }

  String location() {
    return target.location();
  }

  boolean isEncrypted() {
    return seal != null;
  }

  void putObject(String pack, int object, byte[] file) {
    put(objectName(pack, object), file);
  }

  void putManifest(Manifest manifest) {
    put(manifestName(manifest.pack()), manifest.text().getBytes(UTF_8));
  }

  private void put(String name, byte[] content) {
    try {
      target.put(name + suffix, seal == null ? content : seal.close(name + suffix, content));
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  /// Returns a CAR file, or no bytes if it is missing or too damaged to decrypt.
  byte[] object(String pack, int object) {
    return get(objectName(pack, object));
  }

  /// Returns the existing part of a range in a pack's first file, which must not be encrypted.
  byte[] range(String pack, int offset, int length) {
    try {
      byte[] range = length == 0 ? null : target.get(objectName(pack, 0), offset, length);
      return range == null ? new byte[0] : range;
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  /// Returns whether the first file of a pack exists.
  boolean exists(String pack) {
    try {
      return target.get(objectName(pack, 0) + suffix, 0, 1) != null;
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  /// Returns null if the manifest is missing or damaged.
  @Nullable Manifest manifest(String pack) {
    return Manifest.parse(pack, new String(get(manifestName(pack)), UTF_8));
  }

  private byte[] get(String name) {
    try {
      byte[] stored = target.get(name + suffix);
      if (stored == null) {
        return new byte[0];
      }
      return seal == null ? stored : seal.open(name + suffix, stored);
    } catch (IOException e) {
      throw unreachable(e);
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
      return new byte[0];
    }
  }

  /// Lists a folder by pack id, and ignores foreign files.
  SortedMap<String, Listing> list(int folder) {
    SortedMap<String, Listing> packs = new TreeMap<>();
    try {
      for (String name : target.list(ROOT + "/" + folder(folder)).keySet()) {
        Matcher parts = names.matcher(name);
        if (parts.matches()) {
          Listing listing = packs.computeIfAbsent(parts.group(2), _ -> new Listing());
          if (parts.group(3) == null) {
            listing.hasManifest = true;
          } else {
            listing.objects.set(Integer.parseInt(parts.group(3)));
          }
        }
      }
    } catch (IOException e) {
      throw unreachable(e);
    }
    return packs;
  }

  /// Deletes the manifest first, so that no manifest lists deleted content.
  void delete(String pack, int objects) {
    try {
      target.delete(List.of(manifestName(pack) + suffix));
      target.delete(
          IntStream.range(0, objects).mapToObj(n -> objectName(pack, n) + suffix).toList());
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  private ProblemException unreachable(IOException e) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.BACKUP_UNREACHABLE,
            "cannot access the backup at " + location() + ": " + Disk.reason(e)),
        e);
  }
}
