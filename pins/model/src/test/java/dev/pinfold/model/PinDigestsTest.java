package dev.pinfold.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PinDigestsTest {

  /// Stored keyspaces and deployed agents depend on these values.
  @Test
  void theHashFunctionsAreFixed() {
    String cid = "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn";
    assertEquals(165, PinDigests.bucket(Cid.parse(cid)));
    assertEquals(0x7f28162612de1a7bL, PinDigests.term(cid, true));
    assertEquals(0xd059855a4937c943L, PinDigests.term(cid, false));
  }
}
