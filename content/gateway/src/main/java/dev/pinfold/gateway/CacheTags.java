package dev.pinfold.gateway;

import dev.pinfold.base.Sha256;
import dev.pinfold.model.Cid;
import java.util.HexFormat;

/// The `Surrogate-Key` tags by which the gateway's responses are purged from an HTTP cache.
public final class CacheTags {
  /// The tag of every response.
  public static final String ALL = "pinfold-gateway";

  private static final int HASH_BYTES = 12;

  private CacheTags() {}

  /// Returns the tag of the responses whose path contains a CID, in any version or codec.
  public static String of(Cid cid) {
    return "content-"
        + HexFormat.of().formatHex(Sha256.of(cid.multihash().encode()), 0, HASH_BYTES);
  }

  /// Returns the tag of the responses that depend on an owner's gateway settings.
  public static String ofOwner(int owner) {
    return "gateway-owner-" + owner;
  }
}
