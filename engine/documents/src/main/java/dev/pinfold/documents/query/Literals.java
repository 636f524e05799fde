package dev.pinfold.documents.query;

import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.OrderedKey;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;

/// The constants of `$in`. Membership is tested by binary search, so long lists are cheap.
final class Literals extends AbstractList<Literal> {

  /// Up to so many are compared one by one, which needs no key of the value.
  private static final int FEW = 4;

  private final List<Literal> all;
  private final byte[][] sorted;
  private final boolean hasNull;

  private Literals(List<Literal> all) {
    this.all = all;
    this.hasNull = all.stream().anyMatch(Literal::isNull);
    this.sorted = all.stream().map(Literal::wholeKey).toArray(byte[][]::new);
    Arrays.sort(sorted, Arrays::compareUnsigned);
  }

  static Literals of(List<Literal> literals) {
    return literals instanceof Literals known ? known : new Literals(List.copyOf(literals));
  }

  @Override
  public Literal get(int i) {
    return all.get(i);
  }

  @Override
  public int size() {
    return all.size();
  }

  boolean hasNull() {
    return hasNull;
  }

  /// Returns whether one of them equals the value at `pos`.
  boolean contains(byte[] b, int pos, int node, NodeNames names) {
    if (all.size() > FEW) {
      byte[] key = OrderedKey.whole(b, pos, node, names);
      return Arrays.binarySearch(sorted, key, Arrays::compareUnsigned) >= 0;
    }
    for (Literal literal : all) {
      if (literal.compare(b, pos, node, names) == 0) {
        return true;
      }
    }
    return false;
  }
}
