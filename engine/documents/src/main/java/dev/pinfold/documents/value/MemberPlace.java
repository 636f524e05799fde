package dev.pinfold.documents.value;

import java.util.Arrays;

/// The location of one field in a packed object, if it exists.
///
/// @param start the offset of the field, or -1
/// @param value the offset of its value, or -1
/// @param node the field's schema node; unused for an entry of a map
/// @param before the node from which the field's distance is counted
/// @param last whether a new field would come last in the order of nodes and names
record MemberPlace(Step step, int start, int value, int node, int before, boolean last) {

  /// Looks for the member that a step leads to.
  ///
  /// @param object the object's own node
  static MemberPlace find(byte[] b, int pos, int object, Step step) {
    byte[] name = step instanceof Step.Entry entry ? entry.utf8() : new byte[0];
    boolean ordered = b[pos] == Packed.ORDERED_OBJECT;
    int at = Packed.skipVarint(b, pos + 1);
    int end = at + Packed.varint(b, pos + 1);
    int current = object;
    boolean last = true;
    while (at < end) {
      int start = at;
      int before = current;
      int distance = Packed.varint(b, at);
      at = Packed.skipVarint(b, at);
      boolean found = false;
      if (distance == 0) {
        int length = Packed.varint(b, at);
        at = Packed.skipVarint(b, at);
        int order =
            step instanceof Step.Entry
                ? Arrays.compareUnsigned(b, at, at + length, name, 0, name.length)
                : 1;
        found = order == 0;
        last = order < 0;
        at += length;
      } else {
        current += ordered ? Packed.unzigzag(distance) : distance;
        if (step instanceof Step.Field(int child)) {
          found = current == child;
          last = current < child;
        }
      }
      if (found) {
        return new MemberPlace(step, start, at, current, before, false);
      }
      at = Packed.skip(b, at);
    }
    return new MemberPlace(step, -1, -1, NodeNames.NONE, current, last && !ordered);
  }

  boolean isThere() {
    return value >= 0;
  }

  /// Closes the gap that the member leaves: the next field counts its distance from another one.
  ///
  /// @param rest the position behind the member
  /// @return the position from which the object goes on unchanged
  int closeGap(byte[] b, int pos, int rest, int end, PackedBuffer out) {
    if (node == before) {
      // A member of a map, which has no distance.
      return rest;
    }
    boolean ordered = b[pos] == Packed.ORDERED_OBJECT;
    int at = rest;
    while (at < end && b[at] == 0) {
      int name = Packed.skipVarint(b, at + 1) + Packed.varint(b, at + 1);
      at = Packed.skip(b, name);
    }
    out.putBytes(b, rest, at);
    if (at == end) {
      return end;
    }
    int distance = Packed.varint(b, at);
    int next = node + (ordered ? Packed.unzigzag(distance) : distance);
    out.putVarint(ordered ? Packed.zigzag(next - before) : next - before);
    return Packed.skipVarint(b, at);
  }

  /// Begins a copy of the object, with the head of the member, which is new, behind all others; its
  /// value follows.
  ///
  /// @return the mark to give to [PackedBuffer#end]
  int beginLonger(byte[] b, int pos, int object, PackedBuffer out) {
    int from = Packed.skipVarint(b, pos + 1);
    int to = from + Packed.varint(b, pos + 1);
    boolean plain = last && b[pos] == Packed.OBJECT;
    int mark = out.begin(plain ? Packed.OBJECT : Packed.ORDERED_OBJECT);
    if (plain || b[pos] == Packed.ORDERED_OBJECT) {
      out.putBytes(b, from, to);
    } else {
      MemberOrder.copy(b, pos, object, out);
    }
    switch (step) {
      case Step.Field(int child) ->
          out.putVarint(plain ? child - before : Packed.zigzag(child - before));
      case Step.Entry entry -> {
        byte[] name = entry.utf8();
        out.putByte(0).putVarint(name.length).putBytes(name);
      }
      case Step.Element _ ->
          throw new IllegalStateException("an array element step was applied to an object");
    }
    return mark;
  }
}
