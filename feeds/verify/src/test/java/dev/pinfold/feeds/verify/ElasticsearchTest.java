package dev.pinfold.feeds.verify;

import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("feeds")
final class ElasticsearchTest extends SearchEngineContract {
  @Override
  SystemProcess start() throws IOException {
    return Systems.elasticsearch(true);
  }
}
