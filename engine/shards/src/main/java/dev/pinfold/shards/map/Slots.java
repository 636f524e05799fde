package dev.pinfold.shards.map;

import dev.pinfold.documents.ReadView;

/// A range of hash slots.
///
/// @param to the end of the range, exclusive
public record Slots(int from, int to) {
  public static final Slots ALL = new Slots(0, ReadView.SLOTS);
  public static final Slots NONE = new Slots(0, 0);

  public int size() {
    return to - from;
  }

  public boolean isEmpty() {
    return from == to;
  }

  public boolean has(int slot) {
    return slot >= from && slot < to;
  }

  public boolean covers(Slots other) {
    return other.from >= from && other.to <= to;
  }

  boolean overlaps(Slots other) {
    return Math.max(from, other.from) < Math.min(to, other.to);
  }

  /// Returns the first slot of one part when the range is divided into equal parts.
  public int partStart(int part, int parts) {
    return from + (int) ((long) size() * part / parts);
  }

  /// Returns the union with an adjacent range.
  public Slots with(Slots more) {
    return isEmpty() ? more : new Slots(Math.min(from, more.from), Math.max(to, more.to));
  }

  /// Returns this range without a subrange at either end.
  Slots without(Slots less) {
    if (less.covers(this)) {
      return NONE;
    }
    return less.from == from ? new Slots(less.to, to) : new Slots(from, less.from);
  }

  @Override
  public String toString() {
    return isEmpty() ? "none" : "%06x-%06x".formatted(from, to - 1);
  }
}
