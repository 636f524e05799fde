package dev.pinfold.feeds.webhooks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.feeds.webhooks.Message.State;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.documents.DocumentRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageQueueTest {
  private static final String KIND = "webhook-messages";

  @TempDir Path directory;
  private Database database;
  private Registry registry;

  @BeforeEach
  void open() {
    database = Database.open(directory);
    registry = new DocumentRegistry(database);
  }

  @AfterEach
  void close() {
    database.close();
  }

  private MessageQueue queue() {
    return new MessageQueue(registry, "wh");
  }

  private static List<Message> messages(int from, int count) {
    return IntStream.range(from, from + count)
        .mapToObj(n -> new Message("m" + n, "t", n, "x".repeat(300), State.PENDING, 0, 0, null, 0))
        .toList();
  }

  private static Message delivered(Message message) {
    return message.after(new Message.Attempt(1, 204, null), State.DELIVERED, 0);
  }

  private List<Message> stored() {
    return queue().page(_ -> true, Long.MAX_VALUE, Integer.MAX_VALUE).messages().reversed();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void operations_onTwoServersWithRestarts_matchAList(int seed) {
    Random random = new Random(seed);
    MessageQueue[] servers = {queue(), queue()};
    List<Message> model = new ArrayList<>();
    for (int step = 0; step < 300; step++) {
      MessageQueue queue = servers[random.nextInt(2)];
      int choice = random.nextInt(20);
      if (choice == 0) {
        servers[0] = queue();
      } else if (choice == 1) {
        int remainder = random.nextInt(30);
        Predicate<Message> chosen = message -> message.at() % 30 == remainder;
        assertEquals(model.stream().filter(chosen).count(), queue.replay(chosen));
        model.replaceAll(message -> chosen.test(message) ? message.restart() : message);
      } else if (choice < 11) {
        List<Message> more = messages(model.size(), 1 + random.nextInt(choice == 2 ? 90 : 3));
        queue.append(more);
        model.addAll(more);
      } else {
        long segment = Math.max(0, queue.head().last() - (choice == 11 ? 1 : 0));
        List<Message> pending = queue.segments().pending(segment);
        assertEquals(
            model.stream()
                .filter(m -> m.at() / Segments.SIZE == segment && m.state() == State.PENDING)
                .toList(),
            pending);
        Map<Message, Message> results = new HashMap<>();
        pending.stream()
            .filter(_ -> random.nextInt(4) > 0)
            .forEach(m -> results.put(m, delivered(m)));
        queue.segments().settle(segment, results);
        model.replaceAll(message -> results.getOrDefault(message, message));
      }
    }
    assertEquals(model, stored());
    assertTrue(queue().delete(Integer.MAX_VALUE));
    assertEquals(Set.of(), registry.list(KIND, "", 100).keySet());
  }

  @Test
  void append_fromTwoServersAtOnce_storesEachMessageOnce() {
    CompletableFuture<Void> other = CompletableFuture.runAsync(() -> appendSingly(0));
    appendSingly(200);
    other.join();

    assertEquals(400, stored().size());
    assertEquals(Set.copyOf(messages(0, 400)), Set.copyOf(stored()));
  }

  private void appendSingly(int from) {
    MessageQueue queue = queue();
    messages(from, 200).forEach(message -> queue.append(List.of(message)));
  }

  @Test
  void append_repeatedWithOrWithoutARestart_omitsTheStoredMessages() {
    queue().append(messages(0, 3));
    MessageQueue restarted = queue();
    restarted.append(messages(0, 4));
    restarted.append(messages(0, 5));

    assertEquals(messages(0, 5), stored());
  }

  private void appendAsEarlierRelease() {
    String segment =
        """
        {"messages": [{"id": "m0", "type": "t", "at": 0, "body": "%s", "state": "pending",
          "attempts": 0, "due": 0, "last": null}]}\
        """;
    registry.put(KIND, "wh-0", segment.replace("%s", "x".repeat(300)).getBytes(UTF_8));
  }

  @Test
  void append_afterAnUpgrade_keepsTheEarlierMessages() {
    appendAsEarlierRelease();
    queue().append(messages(1, 70));

    assertEquals(messages(0, 71), stored());
  }

  @Test
  void append_besideAnEarlierRelease_losesNoMessage() {
    MessageQueue queue = queue();
    queue.append(messages(1, 5));
    queue.append(messages(6, 2));
    appendAsEarlierRelease();
    assertEquals(messages(0, 8), queue.segments().pending(0));

    queue.append(messages(8, 70));
    assertEquals(messages(0, 78), stored());
  }

  @Test
  void append_afterRestoringAHeadThatIsNewerThanTheMessages_keepsThem() {
    queue().append(messages(0, 5));
    String head =
        """
        {"first": 0, "last": 1, "replays": 0, "health": {"pending": 5, "dropped": 0, "announced": 0}}\
        """;
    registry.put("webhook-queues", "wh", head.getBytes(UTF_8));
    queue().append(messages(5, 1));

    assertEquals(messages(0, 6), stored());
  }

  @Test
  void delivery_ofSingleEvents_logsAFewTimesTheirSize() throws IOException {
    MessageQueue queue = queue();
    for (Message message : messages(0, 130)) {
      queue.append(List.of(message));
      queue.segments().settle(queue.head().last(), Map.of(message, delivered(message)));
    }

    try (Stream<Path> files = Files.list(directory)) {
      long bytes =
          files
                  .filter(file -> file.toString().endsWith(".log"))
                  .mapToLong(file -> file.toFile().length())
                  .sum()
              / 130;
      assertTrue(bytes > 300 && bytes < 2_000, bytes + " bytes per event");
    }
  }
}
