package dev.pinfold.http;

import static dev.pinfold.http.Access.URL_SECRET;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.limit.BodyLimit.NONE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.http.auth.TokenAuthenticator;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.limit.OwnerRateLimit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the policies of routes whose path contains a secret.
class SecretUrlTest {

  private static final String PAGE = "https://page.example.org";

  private static final Routes<Principal> ROUTES =
      new Routes<Principal>()
          .add(
              "PATCH /files/{secret}",
              URL_SECRET,
              ONCE,
              NONE,
              owner ->
                  exchange -> {
                    exchange.actAs(() -> owner);
                    exchange.empty(204);
                  });

  private final List<Handled> logged = new ArrayList<>();

  private Api.Builder api() {
    return Api.named("test")
        .router(ROUTES.bind(new Principal("alice", Right.PIN, true)))
        .errors(ErrorShape.problemDetails())
        .authenticator(new TokenAuthenticator(_ -> null, "test"))
        .observer(logged::add);
  }

  private static MemoryTransport send(Api api, String method) {
    MemoryTransport request = new MemoryTransport(method, "/files/abc", "Origin", PAGE).finish();
    api.handle(request);
    return request;
  }

  @Test
  void request_withoutAToken_isLimitedAsItsOwner() {
    Api api = api().rateLimit(new OwnerRateLimit(_ -> 1, 10, () -> 0)).build();
    assertEquals(204, send(api, "PATCH").status());
    int status = 204;
    for (int i = 0; i < 100 && status == 204; i++) {
      status = send(api, "PATCH").status();
    }
    assertEquals(429, status);
    assertEquals("alice", logged.getFirst().owner());
  }

  @Test
  void response_ofAnyOutcome_isReadableByThePageAndLoggedWithoutTheSecret() {
    Api withoutLeader =
        api()
            .router(Router.EMPTY)
            .relay(
                ROUTES.declared(),
                (_, _) -> {
                  throw Failure.of(503, ErrorCodes.NO_LEADER, "no leader").raise();
                })
            .build();
    List<MemoryTransport> responses =
        List.of(
            send(api().build(), "PATCH"),
            send(api().build(), "DELETE"),
            send(withoutLeader, "PATCH"));

    assertEquals(List.of(204, 405, 503), responses.stream().map(MemoryTransport::status).toList());
    for (int i = 0; i < responses.size(); i++) {
      assertEquals("*", responses.get(i).headers().get("Access-Control-Allow-Origin"));
      assertEquals("/files/{secret}", logged.get(i).rawPath());
    }
  }
}
