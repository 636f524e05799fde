package dev.pinfold.model;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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

  private static final int KEYED = 1;
  private static final int DIRECT = 2;
  private static final int HAS_CLASS = 4;
  private static final int HAS_TIER = 8;

  private final List<RequestRef> refs;
  private final String name;
  private final int[] payers;
  private final Map<RequestRef.Kind, RequestRef> kinds = new LinkedHashMap<>();

  /// @param refs at least one, in the order of their ids
  RequestPage(List<RequestRef> refs) {
    this.refs = List.copyOf(refs);
    this.name = nameOf(encode(refs));
    this.payers = refs.stream().mapToInt(ref -> ref.id().payer()).sorted().toArray();
    refs.forEach(ref -> kinds.putIfAbsent(ref.kind(), ref));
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
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      while (in.available() > 0) {
        refs.add(read(in));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new RequestPage(refs);
  }

  private static String nameOf(byte[] bytes) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
      return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hash, NAME_BYTES));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] encode(List<RequestRef> refs) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      for (RequestRef ref : refs) {
        write(ref, out);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void write(RequestRef ref, DataOutput out) throws IOException {
    ClassLabel label = ref.label();
    TierLabel tier = ref.tier();
    out.writeLong(ref.id().uuid().getMostSignificantBits());
    out.writeLong(ref.id().uuid().getLeastSignificantBits());
    out.writeByte(
        (ref.keyed() ? KEYED : 0)
            | (ref.mode() == PinMode.DIRECT ? DIRECT : 0)
            | (label == null ? 0 : HAS_CLASS)
            | (tier == null ? 0 : HAS_TIER));
    out.writeByte(ref.stateCode());
    out.writeInt(ref.replicationMin());
    out.writeInt(ref.replicationMax());
    if (label != null) {
      out.writeUTF(label.name());
      out.writeBoolean(label.inherited());
      out.writeInt(label.owner());
      out.writeInt(label.account());
    }
    if (tier != null) {
      out.writeUTF(tier.tier().word());
      out.writeBoolean(tier.inherited());
      out.writeInt(tier.owner());
      out.writeInt(tier.account());
      out.writeInt(tier.revision());
      out.writeLong(tier.since().getEpochSecond());
    }
  }

  private static RequestRef read(DataInput in) throws IOException {
    RequestId id = new RequestId(new UUID(in.readLong(), in.readLong()));
    int flags = in.readByte();
    int state = in.readByte();
    return new RequestRef(
            id,
            (flags & KEYED) != 0,
            (flags & DIRECT) != 0 ? PinMode.DIRECT : PinMode.RECURSIVE,
            in.readInt(),
            in.readInt(),
            (flags & HAS_CLASS) == 0
                ? null
                : new ClassLabel(in.readUTF(), in.readBoolean(), in.readInt(), in.readInt()),
            (flags & HAS_TIER) == 0 ? null : readTier(in),
            null)
        .withStateCode(state);
  }

  private static TierLabel readTier(DataInput in) throws IOException {
    return new TierLabel(
        Tier.of(in.readUTF()).orElseThrow(),
        in.readBoolean(),
        in.readInt(),
        in.readInt(),
        in.readInt(),
        Instant.ofEpochSecond(in.readLong()));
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
