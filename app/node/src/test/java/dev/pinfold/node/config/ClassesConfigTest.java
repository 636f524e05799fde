package dev.pinfold.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.StorageClass;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClassesConfigTest {

  private static Map<String, StorageClass> read(String yaml) {
    return NodeConfig.read(null, Map.of(), Map.of("classes", yaml)).allocation().classes();
  }

  @Test
  void read_oneFactor_appliesItToBoth() {
    assertEquals(
        Map.of("eu", new StorageClass(Map.of("region", "eu"), 2, 2, List.of("rack"))),
        read("{eu: {tags: {region: eu}, replication: {min: 2}, allocate-by: [rack]}}"));
  }

  @Test
  void read_invalidClass_isRejected() {
    for (String yaml :
        List.of(
            "{eu: {tag: {region: eu}}}",
            "{eu: {tags: [eu]}}",
            "{eu: {replication: {min: 3, max: 2}}}",
            "{eu: {replication: {min: -1, max: 2}}}",
            "{'e u': {}}")) {
      assertThrows(ProblemException.class, () -> read(yaml), yaml);
    }
  }
}
