package dev.pinfold.contentbackup.archive;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.content.blocks.BlockDecoder;
import dev.pinfold.content.car.CarReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PinMode;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads an untrusted CAR file, and returns each block of one DAG once. A block counts only if an
/// earlier block links to it, which holds for any traversal from the root.
///
/// Not thread-safe.
final class DagVerifier {

  /// Twice the largest block that Bitswap transfers.
  static final int BLOCK_BYTES_MAX = 4 << 20;

  /// The limit for repeated and unrelated blocks, in addition to the size of the verified ones.
  private static final long SKIPPED_BYTES_MAX = 64 << 20;

  private static final int CHUNK_BYTES = 64 << 10;

  @SuppressWarnings(
      "ArrayRecordComponent") // Blocks are passed on without a copy, and never compared.
  record Block(Cid cid, byte[] data) {}

  private final PinMode mode;
  private final InputStream in;
  private final BlockTable table;
  private @Nullable CarReader car;
  private long skippable = SKIPPED_BYTES_MAX;

  DagVerifier(Cid root, PinMode mode, InputStream in, BlockTable table) throws RejectedExport {
    this.mode = mode;
    this.in = in;
    this.table = table;
    expect(root);
  }

  /// Returns the next verified block, or null when the DAG is complete.
  @Nullable Block next() throws RejectedExport {
    try {
      while (table.missing() > 0) {
        if (car == null) {
          car = CarReader.open(in);
        }
        CarReader.Section section = car.next();
        if (section == null) {
          throw RejectedExport.invalid("the DAG is incomplete; missing blocks: " + table.missing());
        }
        if (table.arrive(section.cid())) {
          return verify(car, section);
        }
        skip(car, section, _ -> {});
      }
      return null;
    } catch (IOException e) {
      throw RejectedExport.invalid("the export was interrupted: " + e.getMessage());
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.INVALID_CAR)) {
        throw e;
      }
      throw RejectedExport.invalid("invalid CAR file: " + e.problem().details().get("reason"));
    }
  }

  private Block verify(CarReader reader, CarReader.Section section)
      throws IOException, RejectedExport {
    Cid cid = section.cid();
    if (section.bytes() > BLOCK_BYTES_MAX) {
      MessageDigest hash = Sha256.newDigest();
      skip(reader, section, hash::update);
      String reason = "block " + cid + " is larger than 4 MiB";
      throw Arrays.equals(hash.digest(), cid.multihash().digest())
          ? RejectedExport.unverifiable(reason)
          : RejectedExport.invalid(reason);
    }
    byte[] data = reader.data((int) section.bytes());
    if (!BlockDecoder.matches(cid, data)) {
      throw BlockDecoder.knowsHash(cid)
          ? RejectedExport.invalid("block " + cid + " does not match its hash")
          : RejectedExport.unverifiable(
              "unsupported hash function " + cid.multihash().name() + " in block " + cid);
    }
    skippable += data.length;
    expectLinks(cid, data);
    return new Block(cid, data);
  }

  private void skip(CarReader reader, CarReader.Section section, Consumer<byte[]> chunks)
      throws IOException, RejectedExport {
    skippable -= section.bytes() + section.cid().bytes().length;
    if (skippable < 0) {
      throw RejectedExport.invalid("the export has too much data that is not part of the DAG");
    }
    for (long left = section.bytes(); left > 0; left -= CHUNK_BYTES) {
      chunks.accept(reader.data((int) Math.min(left, CHUNK_BYTES)));
    }
  }

  private void expect(Cid cid) throws RejectedExport {
    Multihash hash = cid.multihash();
    if (hash.code() == Multihash.IDENTITY) {
      // An inline block needs no storage, but the blocks that it links to do.
      expectLinks(cid, hash.digest());
    } else {
      table.expect(cid);
    }
  }

  private void expectLinks(Cid cid, byte[] data) throws RejectedExport {
    if (mode == PinMode.DIRECT) {
      return;
    }
    List<Cid> links;
    try {
      links = BlockDecoder.links(cid.codec(), data);
    } catch (IOException _) {
      throw RejectedExport.unverifiable("cannot decode the links of block " + cid);
    }
    if (links == null) {
      throw RejectedExport.unverifiable(
          "unsupported codec 0x" + Long.toHexString(cid.codec()) + " in block " + cid);
    }
    for (Cid link : links) {
      expect(link);
    }
  }
}
