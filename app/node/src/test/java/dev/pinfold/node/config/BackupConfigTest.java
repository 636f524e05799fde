package dev.pinfold.node.config;

import static dev.pinfold.node.config.ConfigAssertions.mistakes;
import static dev.pinfold.node.config.ConfigAssertions.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.targets.Bucket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupConfigTest {

  @ParameterizedTest
  @CsvSource({"s3://pins, ''", "s3://pins/, ''", "s3://pins/a/b.c, a/b.c/", "s3://pins/a/, a/"})
  void aBucketHasAPrefix(String to, String prefix) {
    assertEquals(
        new Bucket("pins", prefix, null, "us-east-1", null, null),
        parse("backup.to: " + to).backup().bucket());
  }

  @Test
  void aDirectoryIsAPathOrAUrl() {
    assertNull(parse("").backup());
    assertEquals("/mnt/pins", parse("backup: {to: /mnt/pins/}").backup().to());
    assertEquals("/mnt/pins", parse("backup.to: file:///mnt/pins").backup().to());
  }

  @Test
  void theKeyAndTheObjectStoreNeedNoDestination() {
    assertNull(parse("backup: {key-command: cat, s3.region: eu-west-1}").backup());
  }

  @Test
  void contentBackupWithoutPinBackupInheritsTheRetention() {
    NodeConfig config = parse("backup: {keep-moments: 3d, content.to: /content}");
    assertNull(config.backup());
    assertEquals(Duration.ofDays(3), config.contentBackup().keep());
    assertEquals(
        Duration.ofHours(1),
        parse("backup.content: {to: /content, keep: 1h}").contentBackup().keep());
    assertNull(parse("backup.to: /pins").contentBackup());
  }

  @Test
  void contentBackupWithAKeyIsEncryptedUnlessDisabled() {
    assertNotNull(parse("backup: {key-command: cat, content.to: /c}").contentBackup().key());
    assertNull(
        parse("backup: {key-command: cat, content: {to: /c, encrypt: false}}")
            .contentBackup()
            .key());
  }

  @Test
  void endpointWithOneBucketAndOneDirectoryIsAccepted() {
    NodeConfig config =
        parse("backup: {to: /pins, content.to: 's3://all/c', s3.endpoint: 'http://localhost'}");
    assertNull(config.backup().bucket());
    assertEquals("c/", config.contentBackup().bucket().prefix());
  }

  @Test
  void theCqlStoreHasABackupToo() {
    Map<String, String> keys = Map.of("store", "cql", "backup.to", "/mnt/documents");
    assertEquals("/mnt/documents", NodeConfig.read(null, keys).backup().to());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "backup.to:                                        | must not be empty",
        "backup.to: gs://pins                              | must be a directory or an S3 bucket",
        "backup.to: s3:/pins                               | must be a directory or an S3 bucket",
        "backup.to: s3://id:hush@pins/a                    | must be a directory or an S3 bucket",
        "backup.to: pinfold-data/backup                    | would be lost with it",
        "backup.content.to: pinfold-data/content           | would be lost with it",
        "backup.content.keep: 1d                           | other backup.content keys are set",
        "backup.keep-moments: 1d                           | other backup keys are set",
        "backup.content: {to: /c, encrypt: true}           | requires a key",
        "backup.content: {to: /c, exclude-classes: [tmp]}  | unknown storage class",
        "backup: {content.to: c, s3.endpoint: \"http://localhost\"} | backup.s3.endpoint is set",
        "backup.restore-if-empty: true                     | other backup keys are set",
        "{store: cql, backup: {to: /b, restore-if-empty: true}} | not supported by the CQL store",
        "backup: {to: /b, keep-bases: weekly}              | is not a retention grid",
        "backup: {to: /b, key-file: }                      | must not be empty",
        "backup: {to: /b, key-file: pom.xml, key-command: cat} | conflicts with backup.key-file",
        "backup: {to: pins, s3.endpoint: \"http://localhost\"} | backup.s3.endpoint is set",
      })
  void whatWouldProtectNothingIsRefused(String yaml, String words) {
    List<String> found = mistakes(yaml);
    assertEquals(1, found.size(), found::toString);
    assertTrue(found.getFirst().contains(words), found::toString);
    assertFalse(found.getFirst().contains("hush"));
  }
}
