package dev.pinfold.mongo.language;

import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/// A stage that returns its first result only after it has received all of its input.
@FunctionalInterface
interface BlockingStage extends Pipeline.Stage {
  /// One run of the stage. After a failure, the command's budget frees its memory and files.
  interface Run {
    void add(BsonDocument document);

    /// Ends the input. The caller must close the stream.
    Stream<BsonDocument> results();
  }

  Run start();

  @Override
  default Stream<BsonDocument> apply(Stream<BsonDocument> documents) {
    Run run = start();
    documents.forEachOrdered(run::add);
    return run.results();
  }

  /// Returns this stage with further stages after it.
  default BlockingStage followedBy(Pipeline.Stage next) {
    return around(UnaryOperator.identity(), next);
  }

  /// Returns this stage with a function on each input document, and with further stages after it.
  default BlockingStage around(UnaryOperator<BsonDocument> before, Pipeline.Stage next) {
    return () -> {
      Run run = start();
      return new Run() {
        @Override
        public void add(BsonDocument document) {
          run.add(before.apply(document));
        }

        @Override
        public Stream<BsonDocument> results() {
          Stream<BsonDocument> results = run.results();
          return next.apply(results).onClose(results::close);
        }
      };
    };
  }
}
