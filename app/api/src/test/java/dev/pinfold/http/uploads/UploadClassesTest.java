package dev.pinfold.http.uploads;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.cluster.Multipart;
import dev.pinfold.pins.StorageClass;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Uploads of storage classes to a daemon in the region `us`, judged by that daemon's blocks.
@Tag("daemons")
class UploadClassesTest extends UploadFixture {
  private static final String REJECTED = "upload_outside_class";

  @BeforeEach
  void defineClasses() throws IOException {
    services
        .peers()
        .defineClasses(
            Map.of(
                "eu", new StorageClass(Map.of("region", "eu"), 1, 1, null),
                "us", new StorageClass(Map.of("region", "us"), 1, 1, null),
                "any", new StorageClass(Map.of(), 1, 1, null)));
    services.classes().set(alice.number(), "", List.of("eu", "us", "any"));
    services.work().setTags("peer-1", Map.of("region", "eu"));
    cluster.live("local", output("id", "-f", "<id>").strip());
    services.work().setTags("local", Map.of("region", "us"));
  }

  private static String output(String... command) throws IOException {
    return new String(kubo.pipe(new byte[0], command), UTF_8);
  }

  private static Set<String> blocks() throws IOException {
    return output("refs", "local").lines().collect(Collectors.toSet());
  }

  private MemoryTransport upload(String query, String content) {
    return send(Multipart.of(content).post("/v1/uploads" + query));
  }

  @Test
  void upload_namedOrInheritedClassElsewhere_storesNoBlockOnAnyRoute() throws IOException {
    Set<String> before = blocks();
    expect(400, REJECTED, upload("?class=eu", "named"));
    expect(400, REJECTED, send(creation("/v1/uploads?class=eu", 5)));

    services.classes().set(alice.number(), "eu", null);
    expect(400, REJECTED, upload("", "inherited"));
    expect(400, REJECTED, send(creation("/v1/uploads", 5)));
    expect(
        400,
        REJECTED,
        send(
            new MemoryTransport("POST", "/v1/upload-urls", "Content-Type", "application/json")
                .send("{\"bytes_max\":100}")
                .finish()));
    services.classes().set(services.owners().ensure("cluster").number(), "eu", null);
    expect(400, cluster.add("", Multipart.of("cluster")));
    expect(400, cluster.add("no-pin=true", Multipart.of("unpinned")));

    assertEquals(before, blocks());
    assertEquals(List.of(), cluster.pinned());
    expect(201, upload("?class=us", "inside"));
    assertNotEquals(before, blocks());
  }

  @Test
  void patch_daemonLeavesTheClassDuringTheUpload_storesNoBlock() throws IOException {
    Set<String> before = blocks();
    String upload = create(creation("/v1/uploads?class=us", 1_000));
    services.work().setTags("local", Map.of("region", "eu"));

    expect(400, REJECTED, sendRest(upload, random(1_000), 0));
    assertEquals(before, blocks());
  }

  @Test
  void upload_repeatedWithoutItsNamedClass_storesNoBlock() throws IOException {
    services.work().setTags("local", Map.of("region", "eu"));
    expect(201, upload("?class=eu", "kept class"));
    String cid = cluster.pinned().getFirst();
    services.work().setTags("local", Map.of("region", "us"));
    output("pin", "rm", cid);
    output("block", "rm", cid);
    Set<String> before = blocks();

    expect(400, REJECTED, upload("", "kept class"));
    assertEquals(before, blocks());
    expect(201, upload("", "no class"));
    assertEquals(2, cluster.pinned().size());
  }

  @Test
  void upload_daemonWithoutAgentOrClaimedByAnotherHost_isInNoClassWithTags() throws IOException {
    cluster.live("claimant", output("id", "-f", "<id>").strip());
    services.work().setTags("claimant", Map.of("region", "eu"));
    expect(400, REJECTED, upload("?class=eu", "claimed"));

    services.peers().remove("claimant");
    services.peers().remove("local");
    expect(400, REJECTED, upload("?class=us", "no agent"));
    expect(201, upload("?class=any", "no tags"));
  }
}
