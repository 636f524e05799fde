package dev.pinfold.node.feeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.ProblemException;
import dev.pinfold.feeds.Sink;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.feeds.MockService.Request;
import dev.pinfold.node.feeds.MockService.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The AWS SDK's provider chain. Its metadata and STS endpoints point at a mock on the loopback
/// address, and it sees none of the user's own settings.
@Tag("backups")
class AwsRolesTest {
  private final Properties properties = (Properties) System.getProperties().clone();
  private final AtomicInteger issued = new AtomicInteger();
  private volatile Duration lifetime = Duration.ofHours(6);
  @TempDir Path directory;
  private MockService identity;
  private MockService store;

  @BeforeEach
  void start() throws IOException {
    identity = new MockService(this::issue);
    store = new MockService(_ -> new Response(404, "<Error><Code>NoSuchKey</Code></Error>"));
    assumeTrue(
        System.getenv().keySet().stream()
            .noneMatch(name -> name.matches("AWS_(?!CA_BUNDLE|(DEFAULT_)?REGION).*")),
        "AWS_ variables could direct the SDK to real services");
    System.setProperty("aws.ec2MetadataServiceEndpoint", identity.url());
    System.setProperty("aws.endpointUrlSts", identity.url());
    System.setProperty("aws.endpointUrl", identity.url());
    System.setProperty("aws.region", "eu-west-1");
    System.setProperty("aws.configFile", directory.resolve("none").toString());
    System.setProperty("aws.sharedCredentialsFile", directory.resolve("none").toString());
  }

  @AfterEach
  void stop() {
    System.setProperties(properties);
    identity.close();
    store.close();
  }

  private Response issue(Request request) {
    Instant expiry = Instant.now().plus(lifetime).truncatedTo(ChronoUnit.SECONDS);
    if (request.body().contains("Action=AssumeRoleWithWebIdentity")) {
      return new Response(
          200,
          """
          <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
          <AccessKeyId>WEB%d</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
          <SessionToken>session</SessionToken><Expiration>%s</Expiration></Credentials>
          <AssumedRoleUser><Arn>arn:aws:sts::123456789012:assumed-role/pinfold/s</Arn></AssumedRoleUser>
          </AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"""
              .formatted(issued.incrementAndGet(), expiry));
    }
    return switch (request.uri().getPath()) {
      case "/latest/api/token" -> new Response(200, "metadata-token");
      case "/latest/meta-data/iam/security-credentials/" -> new Response(200, "pinfold");
      case "/latest/meta-data/iam/security-credentials/pinfold" ->
          new Response(
              200,
              """
              {"AccessKeyId": "INSTANCE%d", "SecretAccessKey": "s", "Token": "session", "Expiration": "%s"}"""
                  .formatted(issued.incrementAndGet(), expiry));
      default -> new Response(404, "");
    };
  }

  private NodeConfig parse(String yaml) throws IOException {
    Path file =
        Files.writeString(directory.resolve("pinfold.yaml"), yaml.replace("URL", store.url()));
    return NodeConfig.read(file, Map.of(), Map.of());
  }

  private Archive backup(String keys) throws IOException {
    return Archives.open(
        parse("backup: {to: 's3://pins/a', s3: {endpoint: 'URL', " + keys + "}}").backup());
  }

  private void assertLastUsed(String keyId) {
    Request request = store.requests.getLast();
    assertTrue(request.header("Authorization").contains("Credential=" + keyId), request::toString);
    assertEquals("session", request.header("X-Amz-Security-Token"));
  }

  @Test
  void noServiceIsAskedWithoutTheOptIn() throws IOException {
    Path role =
        Files.writeString(
            directory.resolve("role"),
            "[default]\nrole_arn = arn:aws:iam::123456789012:role/r\ncredential_source = Ec2InstanceMetadata\n");
    for (String keys : List.of("region: eu-west-1", "credentials-file: " + role)) {
      ProblemException refusal = assertThrows(ProblemException.class, () -> backup(keys));
      assertEquals("backup_credentials", refusal.problem().code());
      assertTrue(refusal.problem().message().contains("default-credentials"));
    }
    assertEquals(List.of(), identity.requests);
  }

  @Test
  void aBackupUsesAnInstanceRole() throws IOException {
    try (Archive archive = backup("default-credentials: true")) {
      assertEquals(List.of(), identity.requests);
      assertNull(archive.database());
      assertLastUsed("INSTANCE1/");
    }
  }

  @Test
  void aBackupUsesAWebIdentityAndRenewsItWithTheCurrentToken() throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "first-token");
    System.setProperty("aws.webIdentityTokenFile", token.toString());
    System.setProperty("aws.roleArn", "arn:aws:iam::123456789012:role/pinfold");
    // The SDK renews credentials that expire within a minute before it uses them.
    lifetime = Duration.ofSeconds(50);
    try (Archive archive = backup("default-credentials: true")) {
      assertNull(archive.database());
      assertLastUsed("WEB");
      assertTrue(identity.requests.getLast().body().contains("WebIdentityToken=first-token"));
      Files.writeString(token, "second-token");
      assertNull(archive.database());
      assertLastUsed("WEB" + issued.get() + "/");
      assertTrue(identity.requests.getLast().body().contains("WebIdentityToken=second-token"));
    }
  }

  @Test
  void feedsUseAnInstanceRole() throws IOException {
    NodeConfig lake =
        parse(
            "feeds.a: {to: parquet, url: 's3://pins/a', s3-endpoint: 'URL', default-credentials: true}");
    try (Target target = Sinks.files(lake.feeds().all().getFirst()).target()) {
      assertNull(target.get("pins/none"));
      assertLastUsed("INSTANCE1/");
    }
    NodeConfig search =
        parse(
            "feeds.a: {to: opensearch, url: 'URL', aws-region: eu-west-1, default-credentials: true}");
    try (Sink sink = Sinks.of(search.feeds().all().getFirst(), directory, Clock.systemUTC())) {
      assertThrows(IOException.class, sink::open);
      assertLastUsed("INSTANCE2/");
    }
  }
}
