package dev.pinfold.node.denylist;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A normalized content path. All CIDs of one multihash have the same `name`.
///
/// @param ipns whether the path starts with `/ipns/`
/// @param name a multihash in base 58, or a lower-case domain name
/// @param cid the root as a CID; null for a domain name or a bare multihash
/// @param subpath the decoded segments after the root, without leading or trailing slash
record ContentPath(boolean ipns, String name, @Nullable Cid cid, String subpath) {

  static ContentPath of(Cid cid) {
    return new ContentPath(false, cid.multihash().toBase58(), cid, "");
  }

  /// Parses a decoded path. A path without a leading slash starts with a CID.
  ///
  /// @throws ProblemException `invalid_cid`, `invalid_content_path`
  static ContentPath parse(String path) {
    List<String> segments = new ArrayList<>();
    for (String segment : (path.startsWith("/") ? path : "/ipfs/" + path).split("/", -1)) {
      if (segment.equals("..") && !segments.isEmpty()) {
        segments.removeLast();
      } else if (!segment.isEmpty() && !segment.equals(".")) {
        segments.add(segment);
      }
    }
    if (segments.size() < 2 || !Set.of("ipfs", "ipld", "ipns").contains(segments.getFirst())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_CONTENT_PATH,
              "a content path must start with /ipfs/CID or /ipns/NAME"));
    }
    boolean ipns = segments.getFirst().equals("ipns");
    String root = segments.get(1);
    String subpath = String.join("/", segments.subList(2, segments.size()));
    try {
      Cid cid = Cid.parse(root);
      return new ContentPath(ipns, cid.multihash().toBase58(), cid, subpath);
    } catch (ProblemException e) {
      if (multihash(root) != null) {
        return new ContentPath(ipns, root, null, subpath);
      } else if (!ipns) {
        throw e;
      }
      return new ContentPath(true, domain(root), null, subpath);
    }
  }

  /// Normalizes a domain name. A name without dots is in the inlined form of subdomain gateways,
  /// where `-` stands for a dot and `--` for a hyphen.
  private static String domain(String name) {
    String dotted = name.contains(".") ? name : name.replace('-', '.').replace("..", "-");
    return dotted.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }

  /// Returns the multihash that a string encodes in base 58, or null.
  static @Nullable Multihash multihash(String text) {
    try {
      return Multihash.parseBase58(text);
    } catch (ProblemException _) {
      return null;
    }
  }

  ContentPath root() {
    return new ContentPath(ipns, name, cid, "");
  }

  /// Returns the text that identifies the root and the first `length` characters of the subpath.
  String key(int length) {
    return (ipns ? "/ipns/" : "/ipfs/") + name + "/" + subpath.substring(0, length);
  }

  /// Returns the input of a double hash in multihash form.
  String modernInput() {
    String root = cid == null && multihash(name) == null ? "/ipns/" + name : name;
    return subpath.isEmpty() ? root : root + "/" + subpath;
  }

  /// Returns the input of a double hash in the hexadecimal form of the Bad Bits list.
  String legacyInput() {
    Multihash hash = cid == null ? multihash(name) : cid.multihash();
    long codec = ipns ? Cid.LIBP2P_KEY : cid == null ? Cid.DAG_PB : cid.codec();
    return (hash == null ? name : Cid.v1(codec, hash).toString()) + "/" + subpath;
  }
}
