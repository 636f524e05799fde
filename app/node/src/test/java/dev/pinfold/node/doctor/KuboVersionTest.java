package dev.pinfold.node.doctor;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KuboVersionTest {

  @ParameterizedTest
  @CsvSource({
    "kubo/0.40.1/, is supported",
    "kubo/0.43.0-rc1/abcdef/docker, is supported",
    "kubo/0.39.0, is older",
    "go-ipfs/0.4.23/, is older",
    "kubo/0.44.0, is newer",
    "kubo/1.0.0, is newer",
    "kubo/0.99999999999.0, is not a known",
    "'', is not a known"
  })
  void versionIsComparedWithTheSupportedRange(String version, String expected) {
    Finding finding = KuboVersion.judge("daemon", version);
    assertTrue(finding.found().contains(expected), finding::toString);
  }
}
