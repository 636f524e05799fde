package dev.pinfold.cli.client.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.http.exchange.IpfsLink;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Parses CIDs as users paste them: in any base, as IPFS paths, or inside gateway URLs.
final class CidText {

  private CidText() {}

  /// Extracts a CID or an IPFS path.
  ///
  /// @throws ProblemException `invalid_cid`
  static String pathOf(String text) {
    String rest = IpfsLink.plain(text);
    if (rest.startsWith("/ip")) {
      return rest;
    }
    // A CID in base 64 can contain slashes.
    int slash = rest.startsWith("m") || rest.startsWith("M") ? -1 : rest.indexOf('/');
    String root = canonical(slash < 0 ? rest : rest.substring(0, slash), text);
    return slash < 0 ? root : "/ipfs/" + root + rest.substring(slash);
  }

  /// Extracts a CID.
  ///
  /// @throws ProblemException `invalid_cid`, also if the text is a path below a CID
  static String of(String text) {
    String path = pathOf(text);
    if (path.startsWith("/")) {
      throw refused(text, "expected a CID, not a path", null);
    }
    return path;
  }

  private static String canonical(String cid, String text) {
    try {
      return Cid.parse(cid).toString();
    } catch (ProblemException e) {
      throw refused(text, e.problem().message(), e);
    }
  }

  private static ProblemException refused(String text, String why, @Nullable Exception cause) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_CID, "invalid CID " + text + ": " + why)
            .with(
                NextStep.DETAIL,
                "a CID usually starts with Qm or baf; list pinned CIDs with pinfold pin ls"),
        cause);
  }

  /// Looks up a CID and, if it is not pinned, retries with its other version (v0 or v1), which
  /// gateways and tools sometimes show.
  static <T extends @Nullable Object> T either(String cid, Function<String, T> ask) {
    try {
      return ask.apply(cid);
    } catch (ProblemException e) {
      boolean missing = e.problem().kind() == Problem.Kind.NOT_FOUND && !cid.startsWith("/");
      String other = missing ? otherVersion(cid) : null;
      if (other == null) {
        throw e;
      }
      try {
        return ask.apply(other);
      } catch (ProblemException again) {
        e.addSuppressed(again);
        throw e;
      }
    }
  }

  /// Converts between CIDv0 and CIDv1, or returns null if there is no equivalent.
  static @Nullable String otherVersion(String text) {
    Cid cid = Cid.parse(text);
    if (cid.version() == 0) {
      return Cid.v1(Cid.DAG_PB, cid.multihash()).toString();
    }
    Multihash hash = cid.multihash();
    return cid.codec() == Cid.DAG_PB
            && hash.code() == Multihash.SHA2_256
            && hash.digestLength() == 32
        ? Cid.v0(hash).toString()
        : null;
  }
}
