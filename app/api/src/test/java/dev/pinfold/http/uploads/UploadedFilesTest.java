package dev.pinfold.http.uploads;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.pinfold.http.MemoryTransport;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.egress.GatewaySettings;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.service.Wish;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks that an upload is exactly the files that were sent, with their names.
@Tag("daemons")
class UploadedFilesTest extends UploadFixture {

  private static final List<String> NAMES =
      List.of("a", "a.txt", "a-b", "b c", "C++", "é", "100%", "x%20y", "q\"", "back\\slash", "日本");

  /// The ways in which clients write a tree.
  private enum Client {
    BROWSER,
    ZIP_LIST,
    DROPZONE,
    ENCODED
  }

  /// Returns a form of names and texts in turn.
  private static String form(List<String> parts) {
    StringBuilder form = new StringBuilder();
    for (int i = 0; i < parts.size(); i += 2) {
      form.append("--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"")
          .append(parts.get(i))
          .append("\"\r\n\r\n")
          .append(parts.get(i + 1))
          .append("\r\n");
    }
    return form + "--b--\r\n";
  }

  private MemoryTransport post(String query, List<String> parts) {
    return send(
        new MemoryTransport(
                "POST", "/v1/uploads?" + query, "Content-Type", "multipart/form-data; boundary=b")
            .with("Transfer-Encoding", "chunked")
            .send(form(parts))
            .finish());
  }

  /// Uploads a form, and returns its first root.
  private String upload(String query, String... parts) {
    return json(expect(201, post(query, List.of(parts))))
        .required("roots")
        .asElements()
        .getFirst()
        .asObject()
        .required("cid")
        .asText();
  }

  private static String detail(MemoryTransport response, String name) {
    return json(response).required("details").asObject().required(name).asText();
  }

  private PinSpec request(String cid) {
    var pin = services.store().pin(Cid.parse(cid));
    return services.store().request(pin.requests().getFirst().id()).spec();
  }

  private static void draw(Random random, Path folder, int depth, boolean emptyFolders)
      throws IOException {
    List<String> names = new ArrayList<>(NAMES);
    Collections.shuffle(names, random);
    for (String name : names.subList(0, random.nextInt(emptyFolders && depth > 0 ? 0 : 1, 5))) {
      if (depth < 3 && random.nextInt(3) == 0) {
        draw(random, Files.createDirectory(folder.resolve(name)), depth + 1, emptyFolders);
      } else {
        Files.writeString(folder.resolve(name), "text".repeat(random.nextInt(3)));
      }
    }
  }

  @Test
  void upload_drawnTrees_haveTheCidOfIpfsAdd() throws IOException {
    for (int seed = 0; seed < 24; seed++) {
      Random random = new Random(seed);
      Client client = Client.values()[seed % Client.values().length];
      Path root = Files.createDirectory(directory.resolve("tree" + seed));
      draw(random, root, 0, client == Client.ZIP_LIST);
      List<Path> entries;
      try (Stream<Path> walk = Files.walk(root)) {
        entries = new ArrayList<>(walk.skip(1).sorted().toList());
      }
      Collections.shuffle(entries, random);
      List<String> parts = new ArrayList<>();
      for (Path entry : entries) {
        String path = root.relativize(entry).toString();
        String name =
            client == Client.ENCODED
                ? URLEncoder.encode(path, UTF_8)
                : (client == Client.DROPZONE ? "./" : "") + path.replace("\"", "%22");
        if (!Files.isDirectory(entry)) {
          parts.addAll(List.of(name, Files.readString(entry)));
        } else if (client == Client.ZIP_LIST) {
          parts.addAll(List.of(name + "/", ""));
        }
      }

      String query = "wrap=true" + (client == Client.ENCODED ? "&file-names=encoded" : "");
      assertEquals(
          kubo.run("add", "-n", "-Q", "-r", "--cid-version=1", root.toString()).strip(),
          upload(query, parts.toArray(String[]::new)),
          "seed " + seed + ": " + parts);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "true, img img/logo, img",
    "false, img img/logo, img",
    "true, img/logo other img, img",
    "true, a b a, a",
    "false, d/a d//a, d/a",
    "false, d/a e/b d/c, d/c",
    "false, d/../a, d/../a",
    "false, d/, d/"
  })
  void upload_namesThatCannotAllBeStored_isRejectedWithTheName(
      boolean wrap, String names, String fault) {
    List<String> parts = Stream.of(names.split(" ")).flatMap(n -> Stream.of(n, "text")).toList();

    MemoryTransport response = post("wrap=" + wrap, parts);

    expect(400, "invalid_file_name", response);
    assertEquals(fault, detail(response, "file"));
    assertEquals(List.of(), cluster.pinned());
  }

  @Test
  void upload_withoutAName_namesEachRootAfterItsFile() {
    upload("", "a.jpg", "first", "a.jpg", "second", "site/", "", "site/index.html", "page");
    assertEquals(
        List.of("a.jpg", "a.jpg", "site"),
        cluster.pinned().stream().map(cid -> request(cid).name()).sorted().toList());

    assertEquals("only", request(upload("wrap=true", "only", "wrapped")).name());
    assertEquals("", request(upload("wrap=true", "one", "1", "two", "2")).name());
    assertEquals("x" + "é".repeat(511), request(upload("", "x" + "é".repeat(600), "long")).name());
  }

  @Test
  void upload_defaultName_neitherSelectsTheSiteNorReplacesAName() {
    new OwnerGateways(services.registry())
        .change(
            alice.number(),
            _ -> new GatewaySettings("alice.test", List.of(), "blog", false, 0, 0),
            cluster.clock.instant(),
            new SecureRandom());
    assertEquals("", request(upload("", "blog", "a visitor's file")).name());

    upload("name=chosen", "folder/a", "text");
    assertEquals("chosen", request(upload("", "folder/a", "text")).name());
    assertEquals("chosen", request(upload("name=folder", "folder/a", "text")).name());
  }

  @Test
  void upload_ofContentWhoseRequestExpires_removesTheExpiry() {
    String cid = upload("", "film", "preview");
    PinSpec expiring =
        new PinSpec.Builder().expireAt(cluster.clock.instant().plusSeconds(3_600)).build();
    cluster.service.want(alice, Wish.of(Cid.parse(cid), expiring, true));
    assertEquals(expiring.expireAt(), request(cid).expireAt());

    assertNull(request(upload("", "film", "preview")).expireAt());
  }

  @ParameterizedTest
  @CsvSource({
    "Upload-Concat, partial, concatenation",
    "Upload-Defer-Length, 1, creation-defer-length",
    "Upload-Checksum, sha1 AAAA, checksum"
  })
  void create_withAnUnsupportedExtension_namesIt(String header, String value, String extension) {
    MemoryTransport response = send(creation("/v1/uploads", 1).with(header, value));

    expect(400, "tus_extension_unsupported", response);
    assertEquals(extension, detail(response, "extension"));
  }

  @Test
  void create_withAFileNameThatIsNotUtf8_isRejected() {
    String name = Base64.getEncoder().encodeToString("café".getBytes(ISO_8859_1));

    expect(
        400,
        "invalid_header",
        send(creation("/v1/uploads", 1).with("Upload-Metadata", "filename " + name)));
  }
}
