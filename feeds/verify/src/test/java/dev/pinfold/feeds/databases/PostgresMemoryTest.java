package dev.pinfold.feeds.databases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PostgresMemoryTest {
  /// Sizes are in MiB.
  @ParameterizedTest
  @CsvSource({
    "128, 4096, 4, 64, 100, 100, ''",
    "128, 4096, 4, 64, 100, 200, shared_buffers",
    "1024, 3072, 4, 64, 100, 9000, ''",
    "8192, 4096, 4, 64, 100, 0, effective_cache_size",
    "131072, 393216, 256, 2048, 10000, 0, work_mem",
    "131072, 393216, 256, 2048, 500, 0, ''",
    "128, 4096, 4, 2048, 100, 0, maintenance_work_mem",
  })
  void warnings_settings_nameTheUnsuitableOne(
      long shared,
      long cache,
      long work,
      long maintenance,
      long connections,
      long indexes,
      String name) {
    PostgresMemory memory =
        new PostgresMemory(
            shared << 20, cache << 20, work << 20, maintenance << 20, connections, indexes << 20);
    assertEquals(
        name,
        memory.warnings().stream()
            .map(warning -> warning.found().substring(0, warning.found().indexOf(' ')))
            .collect(Collectors.joining(" ")));
  }
}
