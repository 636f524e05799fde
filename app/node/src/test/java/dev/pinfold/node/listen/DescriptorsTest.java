package dev.pinfold.node.listen;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class DescriptorsTest {

  @Test
  void connectionsLeaveDescriptorsToTheStore() {
    assertEquals(4096, Descriptors.share(4096, 4, 1 << 20));
    assertEquals(100, Descriptors.share(4096, 4, 800));
    assertEquals(1, Descriptors.share(4096, 4, -5));
    assertEquals(10, Descriptors.share(10, 4, 800));
  }
}
