package dev.pinfold.pins;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The part of a restore, a bulk load or a check that one of several machines performs.
///
/// @param index from 0; users count from 1
public record Share(int index, int count) {
  public static final Share WHOLE = new Share(0, 1);
  public static final int COUNT_MAX = 1_024;

  private static final Pattern TEXT = Pattern.compile("([1-9]\\d{0,3})/([1-9]\\d{0,3})");

  public Share {
    Objects.checkIndex(index, count);
  }

  /// Parses the result of [#toString].
  ///
  /// @throws IllegalArgumentException with a message for users
  public static Share parse(String text) {
    Matcher numbers = TEXT.matcher(text);
    int number = numbers.matches() ? Integer.parseInt(numbers.group(1)) : 0;
    int count = number == 0 ? 0 : Integer.parseInt(numbers.group(2));
    if (number == 0 || number > count || count > COUNT_MAX) {
      throw new IllegalArgumentException(
          "expected this machine's number and the number of machines (at most "
              + COUNT_MAX
              + "), such as 2/8");
    }
    return new Share(number - 1, count);
  }

  public boolean isWhole() {
    return count == 1;
  }

  /// Returns whether a [key][KeyRange] belongs to this share.
  public boolean contains(long key) {
    return Math.unsignedMultiplyHigh(key ^ Long.MIN_VALUE, count) == index;
  }

  /// Returns whether one of some equal parts of the key space belongs to this share.
  public boolean contains(int part, int parts) {
    return firstPart(parts) <= part && part < endPart(parts);
  }

  /// Returns the first of some equal parts of the key space that belongs to this share.
  public int firstPart(int parts) {
    return (int) Math.ceilDiv((long) index * parts, count);
  }

  /// Returns the part after the last one that belongs to this share.
  public int endPart(int parts) {
    return (int) Math.ceilDiv((index + 1L) * parts, count);
  }

  /// Returns the [names][#toString] of all shares of the same work, in order.
  public List<String> allNames() {
    return IntStream.range(0, count).mapToObj(each -> new Share(each, count).toString()).toList();
  }

  /// Returns `NUMBER/COUNT`.
  @Override
  public String toString() {
    return (index + 1) + "/" + count;
  }
}
