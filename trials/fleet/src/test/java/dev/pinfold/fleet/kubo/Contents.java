package dev.pinfold.fleet.kubo;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The DAGs that clients pin. `a` and `b` share a subtree, `c` and `d` share a leaf, `e` is a
/// single raw block, and `f` contains `c`.
public final class Contents {
  public static final List<Block> ROOTS = roots();
  public static final List<Block> BLOCKS =
      ROOTS.stream().flatMap(root -> root.dag().stream()).distinct().toList();

  /// The targets of recursive and direct pins.
  public static final List<Block> TARGETS =
      Stream.concat(ROOTS.stream(), ROOTS.stream().map(Block::alone)).toList();

  private static final Map<Multihash, Block> BY_HASH =
      BLOCKS.stream().collect(Collectors.toMap(block -> block.cid().multihash(), block -> block));

  private static final Pattern CID = Pattern.compile("\\bbaf[a-z2-7]{56}\\b");

  private Contents() {}

  private static List<Block> roots() {
    Block subtree = Block.node("ab", Block.raw("ab1"));
    Block leaf = Block.node("cd");
    Block c = Block.node("c", Block.raw("c1"), leaf);
    return List.of(
        Block.node("a", Block.raw("a1"), subtree),
        Block.node("b", Block.raw("b1"), subtree),
        c,
        Block.node("d", Block.node("d1"), leaf),
        Block.raw("e"),
        Block.node("f", Block.raw("f1"), c));
  }

  public static Block named(String name) {
    return Stream.concat(BLOCKS.stream(), TARGETS.stream())
        .filter(block -> block.name().equals(name))
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException("unknown block: " + name));
  }

  public static @Nullable Block of(Cid cid) {
    return BY_HASH.get(cid.multihash());
  }

  /// Replaces the CIDs in a text with the names of their blocks.
  public static String abbreviate(String text) {
    return CID.matcher(text)
        .replaceAll(
            cid -> {
              Block block = of(Cid.parse(cid.group()));
              return block == null ? cid.group() : block.name();
            });
  }
}
