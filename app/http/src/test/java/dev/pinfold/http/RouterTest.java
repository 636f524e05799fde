package dev.pinfold.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.http.limit.BodyLimit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which route a path leads to.
class RouterTest {

  private static final Handler NONE = exchange -> {};

  private static final Router ROUTER =
      new TestRoutes()
          .get("/pins", NONE)
          .get("/pins/{cid}", NONE)
          .post("/pins/{cid}", NONE)
          .post("/pins/recover", NONE)
          .post("/pins/{cid}/recover", NONE)
          .post("/pins/{keyType:ipfs|ipns|ipld}/{path...}", NONE)
          .delete("/pins/{keyType:ipfs|ipns|ipld}/{path...}", NONE)
          .get("/", NONE)
          .build();

  private static String find(String method, String path) {
    return switch (ROUTER.find(method, Router.segments(path))) {
      case Router.Found.Match route ->
          route.path().pattern() + " " + route.path().values() + route.path().rests();
      case Router.Found.OtherMethods other -> "405 " + other.allow();
      case Router.Found.Nothing _ -> "404";
    };
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "GET    ; /                    ; / {}{}",
        "GET    ; /pins                ; /pins {}{}",
        "GET    ; /pins/Qm             ; /pins/{cid} {cid=Qm}{}",
        "POST   ; /pins/recover        ; /pins/recover {}{}",
        "GET    ; /pins/recover        ; /pins/{cid} {cid=recover}{}",
        "POST   ; /pins/Qm/recover     ; /pins/{cid}/recover {cid=Qm}{}",
        "POST   ; /pins/ipfs/recover   ; /pins/{keyType:ipfs|ipns|ipld}/{path...}"
            + " {keyType=ipfs}{path=[recover]}",
        "POST   ; /pins/ipns/a/b%2Fc   ; /pins/{keyType:ipfs|ipns|ipld}/{path...}"
            + " {keyType=ipns}{path=[a, b/c]}",
        "POST   ; /pins/other/a        ; 404",
        "POST   ; /pins/ipfs/          ; 404",
        "POST   ; /pins/               ; 404",
        "GET    ; /pins/ipfs/a         ; 405 DELETE, POST",
        "PUT    ; /pins/Qm             ; 405 GET, HEAD, POST",
        "PUT    ; /pins/recover        ; 405 GET, HEAD, POST",
        "HEAD   ; /pins                ; /pins {}{}",
        "get    ; /pins                ; 405 GET, HEAD",
        "GET    ; /Pins                ; 404",
        "GET    ; /%70ins              ; /pins {}{}",
      })
  void theMostLiteralPatternWins(String method, String path, String found) {
    assertEquals(found, find(method, path));
  }

  @Test
  void malformedPatternsAndRoutesTwiceAreRefused() {
    for (String pattern : List.of("/a", "a", "/b/", "/{x}/{x}", "/{x...}/y")) {
      assertThrows(
          IllegalArgumentException.class,
          () -> new TestRoutes().get("/a", NONE).get(pattern, NONE).build(),
          pattern);
    }
    assertThrows(
        IllegalArgumentException.class,
        () -> new TestRoutes().get("/a", NONE).openGet("/a", NONE).build());
    assertThrows(IllegalArgumentException.class, () -> ROUTER.and(ROUTER));
  }

  @ParameterizedTest
  @CsvSource({
    "GET,/pins/a,FOLLOWER",
    "HEAD,/pins/a,FOLLOWER",
    "POST,/pins/a,OPERATION",
    "POST,/pins/recover,ONCE",
    "DELETE,/pins/a,ONCE",
    "POST,/other,ONCE",
    "POST,/pins/%zz,ONCE",
    "GET,/other,RETRY",
    "OPTIONS,/pins/a,RETRY"
  })
  void aRequestHasTheForwardingPolicyOfItsRoute(
      String method, String path, ForwardingPolicy policy) {
    List<Route> routes =
        List.of(
            new Route("GET /pins/{cid}", Access.READ, ForwardingPolicy.FOLLOWER, BodyLimit.NONE),
            new Route("POST /pins/{cid}", Access.PIN, ForwardingPolicy.OPERATION, BodyLimit.NONE),
            new Route("POST /pins/recover", Access.PIN, ForwardingPolicy.ONCE, BodyLimit.NONE));
    assertEquals(policy, Router.policies(routes).apply(new MemoryTransport(method, path)));
  }
}
