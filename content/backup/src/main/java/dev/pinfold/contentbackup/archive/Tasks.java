package dev.pinfold.contentbackup.archive;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Runs work on an executor, and throws its failure in the waiting thread.
final class Tasks {

  /// The number of concurrent registry calls, which lets the store commit writes in groups.
  private static final int CONCURRENCY = 64;

  private Tasks() {}

  static <T> void forEach(Executor executor, List<T> items, Consumer<T> action) {
    for (int from = 0; from < items.size(); from += CONCURRENCY) {
      await(
          CompletableFuture.allOf(
              items.subList(from, Math.min(items.size(), from + CONCURRENCY)).stream()
                  .map(item -> CompletableFuture.runAsync(() -> action.accept(item), executor))
                  .toArray(CompletableFuture<?>[]::new)));
    }
  }

  static void await(CompletableFuture<?> task) {
    try {
      task.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
