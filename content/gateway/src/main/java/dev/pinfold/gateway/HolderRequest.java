package dev.pinfold.gateway;

import dev.pinfold.gateway.holders.Holder;
import dev.pinfold.model.Cid;

/// A request to a daemon's gateway. It has everything on which the response depends, and no
/// credentials. Absent values are empty strings.
///
/// @param label the root's subdomain label if the daemon should serve the root as a website
record HolderRequest(
    boolean head,
    Target target,
    String label,
    String query,
    String accept,
    String range,
    String ifRange) {

  static final String RAW = "application/vnd.ipld.raw";

  /// Without a port, Kubo serves only raw blocks and CAR files on this name. Any port works.
  static final String DOMAIN = "localhost:8080";

  /// Returns a request for a file.
  static HolderRequest file(Target target) {
    return new HolderRequest(false, target, "", "", "", "", "");
  }

  /// Returns a request for the block at the end of a path.
  static HolderRequest block(boolean head, Target target) {
    return new HolderRequest(head, target, "", "format=raw", "", "", "");
  }

  HolderRequest withRange(long first, long last) {
    return new HolderRequest(head, target, label, query, accept, "bytes=" + first + "-" + last, "");
  }

  /// Returns whether the response needs no block other than the root.
  boolean readsRootOnly() {
    return target.segments().isEmpty() && (target.root().codec() == Cid.RAW || isRaw());
  }

  boolean mayBeCar() {
    return accept.contains(CarCheck.TYPE) || "car".equals(Target.parameter(query, "format"));
  }

  boolean isRaw() {
    String format = Target.parameter(query, "format");
    return format == null ? accept.startsWith(RAW) : format.equals("raw");
  }

  /// Returns the request as HTTP/1.1. By default, Kubo serves subdomains of `localhost`, and makes
  /// no DNSLink lookup for an IP address.
  String encode(boolean onlyIfCached) {
    StringBuilder text = new StringBuilder(256).append(head ? "HEAD " : "GET ");
    if (label.isEmpty()) {
      text.append("/ipfs/").append(target.name());
    }
    text.append(target.path());
    if (!query.isEmpty()) {
      text.append('?').append(query);
    }
    text.append(" HTTP/1.1\r\n");
    append(text, "Host", label.isEmpty() ? "127.0.0.1" : label + ".ipfs." + DOMAIN);
    append(text, "Via", Holder.VIA);
    // Versions of Kubo differ in whether the header or the parameter takes precedence.
    append(text, "Accept", isRaw() ? RAW : accept);
    append(text, "Range", range);
    append(text, "If-Range", ifRange);
    append(text, "Cache-Control", onlyIfCached ? "only-if-cached" : "");
    return text.append("\r\n").toString();
  }

  private static void append(StringBuilder text, String name, String value) {
    if (!value.isEmpty()) {
      text.append(name)
          .append(": ")
          .append(value.replace('\r', ' ').replace('\n', ' '))
          .append("\r\n");
    }
  }
}
