package dev.pinfold.bench.served;

import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.served.harness.RawHttp;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;

/// The kinds of list query. Each request uses different filter values.
///
/// @param query builds the filter from the number of any pin in the data set
record ListKinds(String words, LongFunction<String> query) {

  private static final String EVERY = "status=queued,pinning,pinned,failed";

  private static ListKinds any(String words, LongFunction<String> query) {
    return new ListKinds(words, number -> EVERY + "&" + query.apply(number));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  static List<ListKinds> all() {
    return List.of(
        new ListKinds("all", _ -> EVERY),
        new ListKinds("status, matching nearly all", _ -> "status=pinned"),
        new ListKinds("status, matching a hundred", _ -> "status=queued"),
        new ListKinds("status, matching none", _ -> "status=failed"),
        any("name", n -> "name=" + encoded(PinLines.name(n))),
        any("name, case-insensitive", n -> "match=iexact&name=" + encoded(PinLines.name(n))),
        any(
            "prefix, matching one in 10,000",
            n -> "match=prefix&name=dataset-" + n % 10_000 + "%2F"),
        any("prefix, matching one", n -> "match=prefix&name=" + encoded(PinLines.name(n))),
        any("partial name, matching all", _ -> "match=partial&name=part-"),
        any(
            "partial name, matching one",
            n -> "match=partial&name=" + encoded("/part-" + n + ".c")),
        any("partial name, matching none", n -> "match=ipartial&name=nowhere-" + n),
        any(
            "metadata, matching one in 100",
            n -> meta("{\"network\":\"" + PinLines.network(n) + "\"}")),
        any(
            "metadata, two keys",
            n ->
                meta(
                    "{\"network\":\""
                        + PinLines.network(n)
                        + "\",\"kind\":\""
                        + PinLines.kind(n)
                        + "\"}")),
        any("before", n -> "before=" + PinLines.created(n)),
        any("after", n -> "after=" + PinLines.created(n)),
        any("cid", n -> "cid=" + PinLines.cid(n)));
  }

  private static String meta(String json) {
    return "meta=" + encoded(json);
  }

  /// Requests for first pages of ten.
  LongFunction<byte[]> requests(String path, String token, int pins) {
    return index -> {
      long number = new SplittableRandom(index).nextLong(pins);
      return RawHttp.request("GET", path + "limit=10&" + query.apply(number), token, "");
    };
  }
}
