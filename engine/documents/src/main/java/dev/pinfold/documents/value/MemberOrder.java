package dev.pinfold.documents.value;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The explicit field order of an object, where it differs from the order of schema nodes and
/// names. It is extracted when the object is spread over records and reapplied when it is read. It
/// is encoded like the fields of tag `0C`, without their values.
public final class MemberOrder {

  private MemberOrder() {}

  /// A member: where it stands, its field's node or [NodeNames#NONE], and its name in a map.
  private record Member(int value, int node, byte[] name) {

    /// Identifies it in its object.
    Object key() {
      return node == NodeNames.NONE ? ByteBuffer.wrap(name) : node;
    }
  }

  private static final byte[] NO_NAME = {};

  private static List<Member> members(byte[] b, int pos, int object) {
    List<Member> all = new ArrayList<>();
    Packed.Members members = new Packed.Members(b, pos, object);
    while (members.next()) {
      all.add(
          members.isEntry()
              ? new Member(members.value(), NodeNames.NONE, members.name())
              : new Member(members.value(), members.node(), NO_NAME));
    }
    return all;
  }

  private static int head(Member member, int last, boolean ordered, PackedBuffer out) {
    if (member.node() == NodeNames.NONE) {
      out.putByte(0).putVarint(member.name().length).putBytes(member.name());
      return last;
    }
    int distance = member.node() - last;
    out.putVarint(ordered ? Packed.zigzag(distance) : distance);
    return member.node();
  }

  /// Writes the members of an object as tag `0C` has them.
  static void copy(byte[] b, int pos, int object, PackedBuffer out) {
    write(b, members(b, pos, object), object, true, out);
  }

  private static void write(
      byte[] b, List<Member> members, int object, boolean ordered, PackedBuffer out) {
    int last = object;
    for (Member member : members) {
      last = head(member, last, ordered, out);
      out.putBytes(b, member.value(), Packed.skip(b, member.value()));
    }
  }

  /// The order of the object at `pos`, or null if it is that of its nodes and names.
  public static byte @Nullable [] of(byte[] b, int pos, int object) {
    if (b[pos] != Packed.ORDERED_OBJECT) {
      return null;
    }
    PackedBuffer out = new PackedBuffer(64);
    int last = object;
    for (Member member : members(b, pos, object)) {
      last = head(member, last, true, out);
    }
    return out.toBytes();
  }

  /// The object at `pos` with its members in the order of their nodes and names.
  public static byte[] without(byte[] b, int pos, int object) {
    List<Member> members = members(b, pos, object);
    members.sort(
        (x, y) ->
            x.node() == NodeNames.NONE && y.node() == NodeNames.NONE
                ? Arrays.compareUnsigned(x.name(), y.name())
                : Integer.compareUnsigned(x.node() - 1, y.node() - 1));
    PackedBuffer out = new PackedBuffer(Packed.skip(b, pos) - pos);
    int mark = out.begin(Packed.OBJECT);
    write(b, members, object, false, out);
    out.end(mark);
    return out.toBytes();
  }

  /// Applies an extracted field order to an object. Fields added since then come last.
  public static byte[] with(byte[] packed, int object, byte[] order) {
    Map<Object, Member> left = new HashMap<>();
    List<Member> natural = members(packed, 0, object);
    natural.forEach(member -> left.put(member.key(), member));
    List<Member> members = new ArrayList<>(natural.size());
    int at = 0;
    int node = object;
    while (at < order.length) {
      int distance = Packed.varint(order, at);
      at = Packed.skipVarint(order, at);
      Object key;
      if (distance == 0) {
        int start = Packed.skipVarint(order, at);
        int end = start + Packed.varint(order, at);
        key = ByteBuffer.wrap(Arrays.copyOfRange(order, start, end));
        at = end;
      } else {
        node += Packed.unzigzag(distance);
        key = node;
      }
      Member member = left.remove(key);
      if (member != null) {
        members.add(member);
      }
    }
    natural.stream().filter(member -> left.containsKey(member.key())).forEach(members::add);
    PackedBuffer out = new PackedBuffer(packed.length);
    int mark = out.begin(Packed.ORDERED_OBJECT);
    write(packed, members, object, true, out);
    out.end(mark);
    return out.toBytes();
  }
}
