package dev.pinfold.cli.setup;

import static dev.pinfold.cli.setup.TenantServer.CONFIDENTIAL;
import static dev.pinfold.cli.setup.TenantServer.Caller.ANONYMOUS;
import static dev.pinfold.cli.setup.TenantServer.Caller.FORWARDED;
import static dev.pinfold.cli.setup.TenantServer.Caller.OPERATOR;
import static dev.pinfold.cli.setup.TenantServer.Caller.OTHER_OWNER;
import static dev.pinfold.cli.setup.TenantServer.Caller.OWNER;
import static dev.pinfold.cli.setup.TenantServer.Caller.READ_ONLY;
import static dev.pinfold.cli.setup.TenantServer.Caller.REVOKED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.setup.TenantServer.Caller;
import dev.pinfold.cli.setup.TenantServer.Response;
import dev.pinfold.http.Route;
import dev.pinfold.http.admin.AdminApi;
import dev.pinfold.node.Parts;
import dev.pinfold.node.role.RoleApis;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Calls every route of every API as each kind of caller, and compares the results with
/// `route-access.txt`. It also checks that one owner can neither observe nor change another's data.
class RouteAccessTest {

  /// Times, usage over time, request IDs of errors, and the commit numbers that all owners' writes
  /// advance. A signed link contains its expiry time.
  private static final Pattern VOLATILE =
      Pattern.compile(
          "\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z|\"(request_id|instance)\":\"[^\"]*\""
              + "|access=\\d+\\.[\\w.-]+"
              + "|\"(version|byte_hours|pin_hours|pin_days|mean_bytes)\":[\\d.E-]+");

  @TempDir Path directory;

  private final List<AccessRow> rows = AccessRow.readAll();
  private final List<String> faults = new ArrayList<>();
  private TenantServer server;

  RouteAccessTest() throws IOException {}

  @ParameterizedTest
  @ValueSource(strings = {"admin", "cluster", "ipfs-proxy", "pinning"})
  void table_listsEveryDeclaredAndDescribedRoute(String api) throws IOException {
    Set<String> routes = described(api);
    for (Route route : RoleApis.declared(api, Parts.ALL)) {
      routes.add(AccessRow.withoutNames(route.name()));
    }
    Set<String> listed =
        rows.stream()
            .filter(row -> row.api().equals(api))
            .map(row -> routes.contains(row.route()) ? row.route() : Route.ANY)
            .collect(Collectors.toCollection(TreeSet::new));
    assertEquals(routes, listed);
  }

  /// Returns the operations in an API's OpenAPI file. The proxy has none.
  private static Set<String> described(String api) throws IOException {
    Set<String> operations = new TreeSet<>();
    if (api.equals("ipfs-proxy")) {
      return operations;
    }
    String file = "/dev/pinfold/http/" + api + "-openapi.yaml";
    try (InputStream in = Objects.requireNonNull(AdminApi.class.getResourceAsStream(file))) {
      String path = "";
      for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
        String key = line.strip().replaceFirst(":$", "");
        if (line.matches(" {2}/\\S*:")) {
          path = AccessRow.withoutNames(key);
        } else if (line.matches(" {4}(get|put|post|patch|delete|options):")) {
          operations.add(key.toUpperCase(Locale.ROOT) + " " + path);
        }
      }
    }
    assertTrue(operations.contains("GET /openapi.yaml"), operations::toString);
    return operations;
  }

  @Test
  void everyRoute_onTheDefaultConfiguration_admitsOnlyItsCallers() throws Exception {
    check(true);
  }

  @Test
  void everyRoute_onTheConfigurationOfInit_admitsOnlyItsCallers() throws Exception {
    check(false);
  }

  private void check(boolean open) throws Exception {
    try (TenantServer started = new TenantServer(directory, open)) {
      server = started;
      server.pin(OWNER, "private");
      server.pin(OWNER, "shared");
      server.pin(OTHER_OWNER, "shared");
      TenantServer.IDS.forEach(server::value);

      // No count, list or status of bob may depend on alice's data.
      Map<AccessRow, String> before = snapshot(OTHER_OWNER);
      server.pin(OWNER, "new");
      server.admin(OWNER, "PATCH", "/v1/owners/alice/gateway", "{'access':'restricted'}");
      server.send(
          OWNER, new AccessRow("pinning", "", false, "POST", "/pins", "{\"cid\":\"{shared}\"}"));
      TenantServer.IDS.forEach(server::forget);
      TenantServer.IDS.forEach(server::value);
      compare("alice's changes are visible to bob", before, snapshot(OTHER_OWNER));

      // A failed replica shows whether another caller can retry it.
      server.fail("private");
      before = snapshot(OWNER);
      Stream.of(OTHER_OWNER, REVOKED, FORWARDED).forEach(this::callAll);
      if (!open) {
        callAll(ANONYMOUS);
      }
      compare("another caller has changed alice's data", before, snapshot(OWNER));

      Stream.of(READ_ONLY, OWNER, OPERATOR).forEach(this::callAll);
      if (open) {
        callAll(ANONYMOUS);
      }
    }
    assertEquals("", String.join("\n", faults));
  }

  /// Applies the table. Without a sign-in, a direct request without credentials is an operator's,
  /// and the APIs for passwords accept no credentials.
  private boolean isAllowed(Caller caller, AccessRow row) {
    if (row.isForEveryone() || !server.open) {
      return row.isForEveryone() || row.allowed().contains(caller.letter);
    }
    if (caller == ANONYMOUS || (caller == OPERATOR && row.takesPasswords())) {
      return row.allowed().contains(OPERATOR.letter) && !row.target().equals("/token");
    }
    return !row.takesPasswords() && row.allowed().contains(caller.letter);
  }

  private void callAll(Caller caller) {
    for (AccessRow row : rows) {
      boolean allowed = isAllowed(caller, row);
      Response response =
          allowed && row.isForOperators()
              ? server.send(caller, row, Map.of("alice", "other", "private", "other"))
              : server.send(caller, row);
      if (allowed ? !isSuccess(caller, row, response) : !isRejection(caller, row, response)) {
        fault(caller + (allowed ? " must succeed" : " must be rejected"), row, response);
      }
      if (isStranger(caller, row)) {
        checkReveals(caller, row, response);
      }
      if (allowed && !row.isRead() && !row.isForOperators()) {
        restore(caller, row);
      }
    }
  }

  /// Operators' requests have no valid arguments, so they only have to reach their handlers.
  private static boolean isSuccess(Caller caller, AccessRow row, Response response) {
    int status = response.status();
    if (row.isForOperators()) {
      return status != 401 && status != 403;
    }
    boolean lenient = row.needsDaemon() || caller == OPERATOR || caller == ANONYMOUS;
    return lenient ? !Set.of(401, 403, 404).contains(status) : status < 300;
  }

  private boolean isRejection(Caller caller, AccessRow row, Response response) {
    int status = response.status();
    if (row.allowed().isEmpty()) {
      return status >= 400 && status < 500;
    }
    if (caller == REVOKED || (caller == ANONYMOUS && !server.open)) {
      return status == 401;
    }
    if (row.isForOperators() && row.takesPasswords() && !server.open) {
      return switch (caller) {
        case OWNER, OTHER_OWNER -> status == 403 && response.body().contains("cluster.operators");
        default -> status == 401 || status == 403;
      };
    }
    if (row.isForOperators() || caller == FORWARDED) {
      return status == 401 || status == 403;
    }
    // Kubo reports a missing pin with status 500.
    return Set.of(401, 403, 404).contains(status)
        || response.body().matches("(?s).*not (recursively )?pinned.*");
  }

  /// Returns whether the caller is neither alice nor an operator.
  private boolean isStranger(Caller caller, AccessRow row) {
    return switch (caller) {
      case OTHER_OWNER, REVOKED, FORWARDED -> true;
      case READ_ONLY -> row.takesPasswords();
      case ANONYMOUS -> !server.open;
      case OWNER, OPERATOR -> false;
    };
  }

  private void checkReveals(Caller caller, AccessRow row, Response response) {
    List<String> secrets = new ArrayList<>(List.of(CONFIDENTIAL, server.value("private")));
    TenantServer.IDS.forEach(id -> secrets.add(server.value(id)));
    // The examples in descriptions and in the console use this name too.
    if (!row.isForEveryone()) {
      secrets.add("alice");
    }
    for (String secret : secrets) {
      if ((response.headers() + response.body()).contains(secret)
          && !response.request().contains(secret)) {
        fault(caller + " sees " + secret, row, response);
      }
    }
    if (row.uses("private")) {
      Response unknown = server.send(caller, row, Map.of("private", "unknown"));
      String expected = stable(unknown).replace(server.value("unknown"), server.value("private"));
      if (!expected.equals(stable(response))) {
        fault(caller + " can distinguish alice's CID from " + expected, row, response);
      }
    }
  }

  /// Replaces what a successful write may have removed.
  private void restore(Caller caller, AccessRow row) {
    if (row.takesPasswords() && (caller == OWNER || caller == OTHER_OWNER)) {
      server.pin(caller, "shared");
      if (caller == OWNER) {
        server.pin(caller, "private");
      }
    }
    boolean removes = row.method().equals("DELETE") || row.api().equals("pinning");
    if (removes && caller != OTHER_OWNER) {
      TenantServer.IDS.stream().filter(row::uses).forEach(server::forget);
    }
  }

  /// Returns the responses to all reads that a caller may make, once background work has finished.
  private Map<AccessRow, String> snapshot(Caller caller) throws InterruptedException {
    await(() -> count("/v1/search", "\"cid\"") == count("/v1/pins?owner=*", "\"cid\""));
    await(() -> count("/v1/jobs", "\"running\"") == 0);
    await(() -> count("/v1/tracked-names", "\"last_error\":null") == 0);
    Map<AccessRow, String> responses = new LinkedHashMap<>();
    for (AccessRow row : rows) {
      // The request's ID differs between bob's snapshots, and the response repeats it.
      if (row.isRead()
          && !row.isForEveryone()
          && isAllowed(caller, row)
          && (caller == OWNER || !row.uses("request"))) {
        responses.put(row, stable(server.send(caller, row)));
      }
    }
    // This proves that the search for alice's data in other responses can succeed.
    assertTrue(caller != OWNER || responses.toString().contains(CONFIDENTIAL));
    return responses;
  }

  private int count(String target, String text) {
    return server.admin(OPERATOR, "GET", target, "").split(text, -1).length - 1;
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    for (int attempt = 0; !condition.getAsBoolean(); attempt++) {
      assertTrue(attempt < 1_200, "background work has not finished");
      Thread.sleep(Duration.ofMillis(50));
    }
  }

  private static String stable(Response response) {
    return response.status() + " " + VOLATILE.matcher(response.body()).replaceAll("");
  }

  private void compare(String fault, Map<AccessRow, String> before, Map<AccessRow, String> after) {
    before.forEach(
        (row, response) -> {
          if (!response.equals(after.get(row))) {
            faults.add(fault + ": " + row + ": " + response + " became " + after.get(row));
          }
        });
  }

  private void fault(String fault, AccessRow row, Response response) {
    faults.add(fault + ": " + row + ": " + response.status() + " " + response.body().strip());
  }
}
