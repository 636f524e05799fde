package dev.pinfold.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.backup.targets.S3Target;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

@Tag("backups")
class VersionedBucketTest {

  @Test
  void put_versioningEnabled_warnsOnce() throws IOException {
    List<String> warnings = new ArrayList<>();
    Logger log = Logger.getLogger(S3Target.class.getName());
    log.setFilter(entry -> warnings.add(entry.getMessage()));
    try (SystemProcess minio = Systems.minio();
        S3Client admin =
            S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .endpointOverride(minio.url("http", ""))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .defaultsMode(DefaultsMode.STANDARD)
                .credentialsProvider(() -> AwsBasicCredentials.create("pinfold", Systems.SECRET))
                .build();
        Target target =
            new S3Target(
                new Bucket(
                    "pins",
                    "",
                    minio.url("http", ""),
                    "us-east-1",
                    null,
                    minio.home().resolve("credentials")))) {
      target.put("folder/a", new byte[1]);
      assertEquals(List.of(), warnings);
      admin.putBucketVersioning(
          put -> put.bucket("pins").versioningConfiguration(state -> state.status("Enabled")));
      target.put("folder/a", new byte[1]);
      assertTrue(target.putIfAbsent("folder/b", new byte[1]));
      assertFalse(target.putIfAbsent("folder/b", new byte[1]));
      assertEquals(1, warnings.size());
      assertTrue(warnings.getFirst().contains("lifecycle rule"));
    } finally {
      log.setFilter(null);
    }
  }
}
