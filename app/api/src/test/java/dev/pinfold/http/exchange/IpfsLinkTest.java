package dev.pinfold.http.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IpfsLinkTest {

  private static final String CID = "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku";

  @ParameterizedTest
  @ValueSource(
      strings = {
        " CID ",
        "CID/",
        "/ipfs/CID",
        "ipfs://CID/",
        "dweb:/ipfs/CID",
        "https://gateway.example:8443/ipfs/CID?filename=a/b.txt#top",
        "http://CID.ipfs.localhost:8080",
        "https://CID.ipfs.gateway.example/?download=true"
      })
  void cid_linkToARoot_returnsIt(String link) {
    assertEquals(Cid.parse(CID), IpfsLink.cid(link.replace("CID", CID)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"CID/a.txt", "ipfs://CID/a.txt", "https://example.org/CID", "/ipns/CID", ""})
  void cid_pathOrOtherAddress_isRejected(String link) {
    assertThrows(ProblemException.class, () -> IpfsLink.cid(link.replace("CID", CID)));
  }

  @ParameterizedTest
  @CsvSource({
    "https://gateway.example/ipfs/CID/a%20b/c+d%2522.txt?x=1, CID/a b/c+d%22.txt",
    "https://gateway.example/ipfs/CID/100%, CID/100%",
    "/ipfs/CID/what?%20.txt, CID/what?%20.txt",
    "https://CID.ipfs.gateway.example/ipfs/docs/, CID/ipfs/docs",
    "ipns://example.org/news, /ipns/example.org/news"
  })
  void plain_decodesOnlyUrls(String link, String plain) {
    assertEquals(plain, IpfsLink.plain(link));
  }
}
