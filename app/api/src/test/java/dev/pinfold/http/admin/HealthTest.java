package dev.pinfold.http.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.Api;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.Route;
import dev.pinfold.http.auth.Authentication;
import dev.pinfold.http.auth.Authenticator;
import dev.pinfold.http.error.ErrorShape;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HealthTest {

  @TempDir Path directory;
  private TestServer server;

  @BeforeEach
  void start() {
    server = new TestServer(directory);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void livesAsLongAsItAnswers() {
    Answer answer = server.get("/health/live");
    assertEquals(200, answer.status());
    assertEquals("live", answer.json().path("status").asText());
  }

  @Test
  void isReadyUnlessThereAreReasons() {
    assertEquals(200, server.get("/health/ready").status());
    server.notReady = List.of("the disk is full");
    Answer answer = server.get("/health/ready");
    assertEquals(503, answer.status());
    assertEquals("not_ready", answer.json().path("status").asText());
    assertEquals("the disk is full", answer.json().path("reasons").path(0).asText());
  }

  @Test
  void ready_shardsCatchingUp_failsOnlyWithTheParameter() {
    assertEquals(200, server.get("/health/ready").status());
    Answer answer = server.get("/health/ready?shards");
    assertEquals(503, answer.status());
    assertEquals("shards: catching up", answer.json().path("reasons").path(0).asText());
  }

  @Test
  void givesMetricsInTheFormThatIsAskedFor() {
    Answer answer = server.get("/metrics", "Accept", "text/x");
    assertEquals("accept text/x", answer.body());
    assertEquals("text/plain", answer.headers().get("content-type"));
  }

  @Test
  void needsNobodyForThese() {
    Authenticator nobody =
        new Authenticator() {
          @Override
          public Authentication authenticate(@Nullable String authorization) {
            return new Authentication.Refused("no", List.of());
          }

          @Override
          public boolean open() {
            return false;
          }
        };
    Api api =
        Api.named("admin")
            .router(server.router())
            .errors(ErrorShape.problemDetails())
            .authenticator(nobody)
            .build();
    for (String path : List.of("/health/live", "/health/ready", "/metrics", "/openapi.yaml")) {
      // This transport's client is not on the loopback interface.
      MemoryTransport transport = new MemoryTransport("GET", path).finish();
      api.handle(transport);
      assertEquals(path.equals("/metrics") ? 401 : 200, Answer.of(transport).status(), path);
    }
    for (String name : server.router().routes().stream().map(Route::name).toList()) {
      String[] route = name.split(" ", -1);
      if (route[1].startsWith("/v1/")) {
        MemoryTransport transport =
            new MemoryTransport(route[0], route[1])
                .with("Tus-Resumable", "1.0.0")
                .with("X-HTTP-Method-Override", "PATCH")
                .finish();
        api.handle(transport);
        int expected =
            name.equals("OPTIONS /v1/uploads") ? 204 : name.endsWith("/{secret}") ? 404 : 401;
        assertEquals(expected, Answer.of(transport).status(), name);
      }
    }
  }

  @Test
  void describesItself() {
    Answer answer = server.get("/openapi.yaml");
    assertEquals("application/yaml", answer.headers().get("content-type"));
    assertTrue(answer.body().startsWith("openapi: 3.1.0"), answer.body());
  }

  @Test
  void answersErrorsAsProblemDetails() {
    Answer answer = server.get("/v1/owners/nobody");
    assertEquals(404, answer.status());
    assertEquals("application/problem+json", answer.headers().get("content-type"));
    assertEquals("urn:pinfold:problem:owner_not_found", answer.json().path("type").asText());
    assertEquals(404, answer.json().path("status").asInt());
    assertEquals("nobody", answer.details().path("owner").asText());
  }
}
