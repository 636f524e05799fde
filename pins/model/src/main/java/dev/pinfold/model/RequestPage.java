package dev.pinfold.model;

import dev.pinfold.base.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// An immutable run of a pin's [Requests], which a store keeps outside the pin's own record. Its
/// name is a hash of its content, so a cached page is never outdated.
public final class RequestPage {

  /// The most requests in one page.
  public static final int REQUESTS_MAX = 64;

  private static final int NAME_BYTES = 12;

  /// The most bytes of a stored request, without the name of its class.
  private static final int FIXED_BYTES_MAX = 64;

  private static final int KEYED = 1;
  private static final int DIRECT = 2;
  private static final int HAS_CLASS = 4;
  private static final int HAS_TIER = 8;

  private final List<RequestRef> refs;
  private final String name;
  private final int[] payers;
  private final String kindsKey;
  private final Map<RequestRef.Kind, RequestRef> kinds = new LinkedHashMap<>();

  /// @param refs at least one, in the order of their ids
  RequestPage(List<RequestRef> refs) {
    this.refs = List.copyOf(refs);
    this.name = nameOf(encode(refs));
    this.payers = refs.stream().mapToInt(ref -> ref.id().payer()).sorted().toArray();
    refs.forEach(ref -> kinds.putIfAbsent(ref.kind(), ref));
    this.kindsKey = kinds.keySet().toString().intern();
  }

  /// Returns the first 96 bits of the SHA-256 of [#bytes], in URL-safe base 64.
  public String name() {
    return name;
  }

  public List<RequestRef> refs() {
    return refs;
  }

  /// Returns the oldest request of each kind, in the order of their ids.
  Map<RequestRef.Kind, RequestRef> kinds() {
    return kinds;
  }

  /// Returns whether two pages have the same kinds in the same order, without comparing them one by
  /// one.
  boolean hasKindsOf(RequestPage other) {
    return kindsKey.equals(other.kindsKey);
  }

  boolean hasPayer(int owner) {
    return Arrays.binarySearch(payers, owner) >= 0;
  }

  /// Returns the stored form, which `storage-formats.md` describes.
  public byte[] bytes() {
    return encode(refs);
  }

  /// Decodes the result of [#bytes]. Returns null if the bytes do not have this name.
  public static @Nullable RequestPage decode(String name, byte[] bytes) {
    if (!nameOf(bytes).equals(name)) {
      return null;
    }
    List<RequestRef> refs = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
      refs.add(read(in));
    }

    return new RequestPage(refs);
  }

  private static String nameOf(byte[] bytes) {
    return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(Sha256.of(bytes), NAME_BYTES));
  }

  private static byte[] encode(List<RequestRef> refs) {
    ByteBuffer out =
        ByteBuffer.allocate(
            refs.stream().mapToInt(ref -> FIXED_BYTES_MAX + 3 * ref.className().length()).sum());
    refs.forEach(ref -> write(ref, out));
    return Arrays.copyOf(out.array(), out.position());
  }

  private static void write(RequestRef ref, ByteBuffer out) {
    ClassLabel label = ref.label();
    TierLabel tier = ref.tier();
    int flags =
        (ref.keyed() ? KEYED : 0)
            | (ref.mode() == PinMode.DIRECT ? DIRECT : 0)
            | (label == null ? 0 : HAS_CLASS)
            | (tier == null ? 0 : HAS_TIER);
    out.putLong(ref.id().uuid().getMostSignificantBits())
        .putLong(ref.id().uuid().getLeastSignificantBits())
        .put((byte) flags)
        .put((byte) ref.stateCode())
        .putInt(ref.replicationMin())
        .putInt(ref.replicationMax());
    if (label != null) {
      putText(label.name(), out)
          .put((byte) (label.inherited() ? 1 : 0))
          .putInt(label.owner())
          .putInt(label.account());
    }
    if (tier != null) {
      putText(tier.tier().word(), out)
          .put((byte) (tier.inherited() ? 1 : 0))
          .putInt(tier.owner())
          .putInt(tier.account())
          .putInt(tier.revision())
          .putLong(tier.since().getEpochSecond());
    }
  }

  private static ByteBuffer putText(String text, ByteBuffer out) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    return out.putChar((char) utf8.length).put(utf8);
  }

  private static RequestRef read(ByteBuffer in) {
    RequestId id = new RequestId(new UUID(in.getLong(), in.getLong()));
    int flags = in.get();
    int state = in.get();
    return new RequestRef(
            id,
            (flags & KEYED) != 0,
            (flags & DIRECT) != 0 ? PinMode.DIRECT : PinMode.RECURSIVE,
            in.getInt(),
            in.getInt())
        .withLabels(
            (flags & HAS_CLASS) == 0
                ? null
                : new ClassLabel(text(in), in.get() != 0, in.getInt(), in.getInt()),
            (flags & HAS_TIER) == 0 ? null : readTier(in))
        .withStateCode(state);
  }

  private static TierLabel readTier(ByteBuffer in) {
    return new TierLabel(
        Tier.of(text(in)).orElseThrow(),
        in.get() != 0,
        in.getInt(),
        in.getInt(),
        in.getInt(),
        Instant.ofEpochSecond(in.getLong()));
  }

  private static String text(ByteBuffer in) {
    byte[] utf8 = new byte[in.getChar()];
    in.get(utf8);
    return new String(utf8, StandardCharsets.UTF_8);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RequestPage page && name.equals(page.name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name;
  }
}
