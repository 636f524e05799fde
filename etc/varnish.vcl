# Varnish configuration for caching a Pinfold API; see docs/operations/caching.md. It requires varnish-modules.
vcl 4.1;

import xkey;

backend pinfold {
  .host = "127.0.0.1";
  .port = "9097";
}

sub vcl_recv {
  if (req.method == "POST" && req.url == "/purge") {
    # Must equal the contents of http-cache.purge-secret-file.
    if (req.http.Fastly-Key != "CHOOSE-A-KEY") {
      return (synth(403));
    }
    return (synth(200, "Purged " + xkey.purge(req.http.Surrogate-Key)));
  }
  # By default, Varnish does not cache requests that carry credentials.
  if (req.method == "GET" && !req.http.Cookie) {
    return (hash);
  }
}

sub vcl_hash {
  hash_data(req.http.Authorization);
}

sub vcl_backend_response {
  set beresp.http.xkey = beresp.http.Surrogate-Key;
  set beresp.grace = 0s;
  if (!beresp.http.Surrogate-Key) {
    set beresp.uncacheable = true;
  }
}
