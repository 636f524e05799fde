package dev.pinfold.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Needs root, like the other tests of its suite.
@Tag("packages")
class ServiceUserCheckTest {

  @TempDir Path directory;

  private Finding examine(String user) {
    return new Doctor(Clock.systemUTC(), List.of(), user)
        .examine(directory.resolve("pinfold.yaml"), Map.of(), Map.of()).stream()
            .filter(finding -> finding.subject().equals("service user"))
            .findFirst()
            .orElseThrow();
  }

  private Path restrict(Path path, String permissions) throws IOException {
    return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
  }

  @ParameterizedTest
  @ValueSource(strings = {"nobody", "54321"})
  void examine_filesOfRoot_failsUntilTheUserOwnsThem(String user) throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "changing the user needs root");
    UserPrincipal owner =
        directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user);
    restrict(directory, "rwxr-xr-x");
    restrict(
        Files.writeString(
            directory.resolve("pinfold.yaml"),
"""
data: data
store: replicated
replicated: {members: "a=127.0.0.1:1", tls: tls}
cluster.enabled: false
pinning.enabled: false
admin: {listen: "127.0.0.1:0", token-file: token}
"""),
        "rw-r--r--");
    Path token = restrict(Files.writeString(directory.resolve("token"), "secret"), "rw-------");
    Path tls = restrict(Files.createDirectory(directory.resolve("tls")), "rwx------");
    Path key = restrict(Files.createFile(tls.resolve("tls.key")), "rw-r--r--");
    Path restored = restrict(Files.createDirectories(directory.resolve("data/pins")), "rwx------");
    Files.setOwner(restored.getParent(), owner);

    Finding denied = examine(null);
    assertEquals(Finding.Status.FAILED, denied.status());
    assertEquals(
        user + " cannot read " + token + ", read " + key + ", write everything in " + restored,
        denied.found());

    for (Path path : List.of(token, tls, restored)) {
      Files.setOwner(path, owner);
    }
    assertEquals(Finding.Status.OK, examine(null).status());
    Path table = restrict(Files.createFile(restored.resolve("000001.sst")), "rw-r--r--");
    assertEquals(user + " cannot write everything in " + restored, examine(null).found());
    Files.delete(table);
    assertEquals(Finding.Status.FAILED, examine("54322").status());
    assertEquals(Finding.Status.WARNING, examine("no-such-user").status());
  }
}
