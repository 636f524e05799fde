package dev.pinfold.content.blocks;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.BlockChecker.Damage;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboBlocks;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Overwrites damaged blocks with verified bytes from other daemons. It removes no block and no
/// pin, so a crash at any point leaves the replica no worse than before.
///
/// Kubo does not fetch a block for which it can read any bytes, even wrong ones. The replacement
/// for a corrupt block therefore travels under an *alias*: the block's hash without its last byte.
/// The agents of the other peers store that alias on request; see [#offer]. A power failure can
/// damage an alias too, so a block has several, each one byte shorter.
///
/// Thread-safe.
public final class BlockReplacer {

  /// Kubo rejects shorter digests.
  private static final int DIGEST_BYTES_MIN = 20;

  private static final int ALIASES = 3;

  private static final String ADVICE =
      "; to repair it from any connected daemon, run `ipfs config --json Datastore.HashOnRead true`"
          + " on this peer and restart its daemon";

  private final KuboBlocks blocks;

  public BlockReplacer(KuboBlocks blocks) {
    this.blocks = blocks;
  }

  /// Stores the unpinned aliases of a block that another peer needs, if the block is intact here.
  public void offer(Cid block) throws InterruptedException {
    byte[] data = blocks.read(block);
    if (BlockHashes.matches(block.multihash(), data)) {
      for (Cid alias : aliases(block)) {
        BooleanSupplier intact = () -> BlockChecker.check(blocks, alias) == null;
        if (!intact.getAsBoolean()) {
          blocks.overwrite(alias.multihash(), data, intact, () -> {});
        }
      }
    }
  }

  /// Replaces a block. Returns null if that succeeds, and otherwise the reason.
  public @Nullable String replace(Damage damage, Runnable progress) throws InterruptedException {
    Cid block = damage.block();
    try {
      byte[] data = fetch(damage);
      if (data == null || BlockHashes.differs(block.multihash(), data)) {
        return "no intact copy can be fetched";
      }
      // The daemon stores a missing block when it fetches it.
      if (damage.kind() == Damage.Kind.MISSING && data.length > 0) {
        return null;
      }
      return blocks.overwrite(
              block.multihash(), data, () -> BlockChecker.check(blocks, block) == null, progress)
          ? null
          : "the daemon did not overwrite it; see docs/operations/scrub.md";
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_TIMEOUT)) {
        return "no other peer provides it" + (damage.kind() == Damage.Kind.CORRUPT ? ADVICE : "");
      }
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)) {
        return DaemonProblem.text(e);
      }
      throw e;
    }
  }

  /// Overwrites a block with bytes from another source, unless they do not match its hash.
  public void overwrite(Cid block, byte[] data, Runnable progress) throws InterruptedException {
    if (BlockHashes.matches(block.multihash(), data)) {
      blocks.overwrite(
          block.multihash(), data, () -> BlockChecker.check(blocks, block) == null, progress);
    }
  }

  private byte @Nullable [] fetch(Damage damage) {
    Cid block = damage.block();
    // Daemons do not exchange the empty block.
    if (BlockHashes.matches(block.multihash(), new byte[0])) {
      return new byte[0];
    }
    return switch (damage.kind()) {
      case MISSING -> blocks.fetch(block);
      case UNREADABLE -> blocks.fetchUnreadable(block);
      case CORRUPT -> {
        Cid alias = alias(block);
        yield alias == null ? null : blocks.fetch(alias);
      }
    };
  }

  /// Returns the first alias that has no damaged file here, or null.
  private @Nullable Cid alias(Cid block) {
    for (Cid alias : aliases(block)) {
      Damage damage = BlockChecker.check(blocks, alias);
      if (damage == null || damage.kind() == Damage.Kind.MISSING) {
        return alias;
      }
    }
    return null;
  }

  private static List<Cid> aliases(Cid block) {
    Multihash hash = block.multihash();
    return IntStream.rangeClosed(1, ALIASES)
        .map(cut -> hash.digestLength() - cut)
        .filter(length -> length >= DIGEST_BYTES_MIN)
        .mapToObj(
            length ->
                Cid.v1(Cid.RAW, Multihash.of(hash.code(), Arrays.copyOf(hash.digest(), length))))
        .toList();
  }
}
