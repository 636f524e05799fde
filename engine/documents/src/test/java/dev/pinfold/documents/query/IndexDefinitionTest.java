package dev.pinfold.documents.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.Sample;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class IndexDefinitionTest {

  @Test
  void entriesOfPlainFieldsAreThoseOfAWalk() {
    Random random = new Random(27);
    List<String> names = new ArrayList<>(List.of("a", "b", "k3", "k99"));
    for (int i = 0; i < 3_000; i++) {
      Schema schema = i % 20 == 0 ? Sample.mapSchema() : Sample.schema();
      ObjectNode document = Sample.MAPPER.createObjectNode();
      Collections.shuffle(names, random);
      names
          .subList(0, 2 + random.nextInt(3))
          .forEach(name -> document.set(name, Sample.value(random, random.nextInt(3), 3, 400)));
      byte[] packed = Sample.pack(document, NodeNames.ROOT, schema);
      Collections.shuffle(names, random);
      List<Path> paths = names.stream().limit(1 + random.nextInt(3)).map(Path::parse).toList();
      IndexDefinition index = new IndexDefinition(1, "some", paths, random.nextBoolean());
      assertEquals(
          told(() -> index.anyEntries(packed, schema)),
          told(() -> index.entriesOf(packed, schema)),
          () -> index + " of " + document);
    }
  }

  private static List<String> told(Supplier<List<byte[]>> entries) {
    try {
      return entries.get().stream().map(HexFormat.of()::formatHex).toList();
    } catch (ProblemException e) {
      return List.of(e.problem().code());
    }
  }
}
