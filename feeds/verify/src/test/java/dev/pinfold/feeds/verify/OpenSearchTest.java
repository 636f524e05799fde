package dev.pinfold.feeds.verify;

import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("feeds")
final class OpenSearchTest extends SearchEngineContract {
  @Override
  SystemProcess start() throws IOException {
    return Systems.openSearch(true);
  }
}
