package dev.pinfold.cli.client.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CidTextTest {

  private static final String V0 = "QmYwAPJzv5CZsnA625s3Xf2nemtYgPpHdWEz79ojWnPbdG";
  private static final String V1 = "bafybeie5nqv6kd3qnfjupgvz34woh3oksc3iau6abmyajn7qvtf6d2ho34";

  @ParameterizedTest
  @ValueSource(
      strings = {
        V1,
        " " + V1 + " ",
        "/ipfs/" + V1,
        "/ipfs/" + V1 + "/",
        "ipfs/" + V1,
        "ipfs://" + V1,
        "https://ipfs.io/ipfs/" + V1,
        "https://ipfs.io/ipfs/" + V1 + "?filename=a.jpg",
        "http://127.0.0.1:8080/ipfs/" + V1 + "#top",
        "https://" + V1 + ".ipfs.dweb.link",
        "https://" + V1 + ".ipfs.dweb.link/",
        "http://" + V1 + ".ipfs.localhost:8080/",
        "BAFYBEIE5NQV6KD3QNFJUPGVZ34WOH3OKSC3IAU6ABMYAJN7QVTF6D2HO34"
      })
  void aCidIsKnownInAllItsForms(String text) {
    assertEquals(V1, CidText.of(text));
  }

  @Test
  void pathsStayPaths() {
    assertEquals("/ipfs/" + V0 + "/a/b", CidText.pathOf("/ipfs/" + V0 + "/a/b"));
    assertEquals("/ipfs/" + V1 + "/a b", CidText.pathOf("https://ipfs.io/ipfs/" + V1 + "/a b?x=1"));
    assertEquals("/ipfs/" + V1 + "/a", CidText.pathOf("https://" + V1 + ".ipfs.dweb.link/a"));
    assertEquals("/ipns/docs.ipfs.tech", CidText.pathOf("/ipns/docs.ipfs.tech"));
    assertEquals("/ipns/docs.ipfs.tech", CidText.pathOf("ipns://docs.ipfs.tech"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"CID", "", "Qm...", "ipfs", "/ipfs/CID", "https://example.org/", V0 + "x"})
  void whatIsNoneIsSaidToBeNone(String text) {
    ProblemException refused = assertThrows(ProblemException.class, () -> CidText.pathOf(text));
    assertEquals("invalid_cid", refused.problem().code());
    assertTrue(refused.problem().message().startsWith("invalid CID " + text + ": "));
  }

  @Test
  void theOtherVersionHasTheSameContent() {
    assertEquals(V1, CidText.otherVersion(V0));
    assertEquals(V0, CidText.otherVersion(V1));
    assertNull(CidText.otherVersion("bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy"));
  }
}
