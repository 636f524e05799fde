# Varnish configuration for caching Pinfold's gateway; see docs/operations/caching.md. It requires varnish-modules.
vcl 4.1;

import xkey;

backend gateway {
  .host = "127.0.0.1";
  .port = "8081";
}

sub vcl_recv {
  if (req.method == "POST" && req.url == "/purge") {
    # Must equal the contents of http-cache.purge-secret-file.
    if (req.http.Fastly-Key != "CHOOSE-A-KEY") {
      return (synth(403));
    }
    return (synth(200, "Purged " + xkey.purge(req.http.Surrogate-Key)));
  }
  # The gateway ignores cookies, but Varnish would not cache requests that have them.
  unset req.http.Cookie;
}

sub vcl_backend_response {
  set beresp.http.xkey = beresp.http.Surrogate-Key;
  set beresp.grace = 0s;
  # Limits how long content stays available if a purge is lost.
  if (beresp.ttl > 1d) {
    set beresp.ttl = 1d;
  }
  if (!beresp.http.Surrogate-Key) {
    set beresp.uncacheable = true;
  }
}

sub vcl_deliver {
  unset resp.http.xkey;
  unset resp.http.Surrogate-Key;
}
