package dev.pinfold.pins.reconcile;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Divides the transfer windows of the peers among the servers. Each window has a record with the
/// share of every server that uses it or waits for it. A server gets an equal share as soon as the
/// others have given it up, so the sum stays within the limit.
record TransferShares(Registry registry, Ranges ranges) {

  /// A number of copies and their size.
  record Share(int copies, long bytes) {

    static final Share NONE = new Share(0, 0);

    Share plus(Share other) {
      return new Share(
          copies + other.copies, Math.clamp(bytes + other.bytes, 0, Long.MAX_VALUE / 2));
    }

    boolean covers(Share other) {
      return copies >= other.copies && bytes >= other.bytes;
    }

    private Share atLeast(Share other) {
      return new Share(Math.max(copies, other.copies), Math.max(bytes, other.bytes));
    }
  }

  /// What a server without copies in flight needs for its first one.
  private record Demand(String server, Share share) {}

  /// @param waiting the demands that were denied, the oldest first
  private record Window(Map<String, Share> servers, List<Demand> waiting) {}

  private static final RecordTable<Window> WINDOWS =
      RecordTable.of(RecordKind.TRANSFER_SHARES, Window.class);

  /// Returns whether other servers may start copies.
  boolean areNeeded() {
    return ranges.count() > 1;
  }

  /// Adjusts this server's share of a window, and returns it.
  ///
  /// @param used the copies in flight, which the share always covers
  /// @param wanted what this server needs at least for its next copy. If no other server has a
  ///   share, a single copy may exceed the limit
  Share claim(String window, Share limit, Share used, Share wanted) {
    return change(window, old -> claim(old, limit, used, wanted));
  }

  private Window claim(Window old, Share limit, Share used, Share wanted) {
    Window others = withoutOwn(old);
    // Earlier demands count as taken, so that small copies cannot keep a large one waiting.
    List<Demand> earlier =
        old.waiting().stream()
            .takeWhile(demand -> !demand.server().equals(ranges.self()))
            .filter(others.waiting()::contains)
            .toList();
    Share taken =
        Stream.concat(others.servers().values().stream(), earlier.stream().map(Demand::share))
            .reduce(Share.NONE, Share::plus);
    int count = others.servers().size() + 1;
    Share fair = new Share(Math.max(1, limit.copies / count), limit.bytes / count).atLeast(wanted);
    Share free =
        new Share(
            Math.min(fair.copies, limit.copies - taken.copies),
            Math.min(fair.bytes, limit.bytes - taken.bytes));
    // A share that is too small would only keep the other servers waiting.
    Share share =
        (taken.copies == 0 ? fair : free.covers(wanted) ? free : Share.NONE).atLeast(used);
    Map<String, Share> servers = new TreeMap<>(others.servers());
    servers.put(ranges.self(), share);
    List<Demand> waiting = new ArrayList<>(others.waiting());
    if (!share.covers(wanted)) {
      waiting.add(earlier.size(), new Demand(ranges.self(), wanted));
    }
    return new Window(servers, waiting);
  }

  /// Removes the entries of this server, and of those that have stopped.
  private Window withoutOwn(Window window) {
    Predicate<String> other =
        server -> !server.equals(ranges.self()) && ranges.servers().contains(server);
    Map<String, Share> servers = new TreeMap<>(window.servers());
    servers.keySet().removeIf(other.negate());
    return new Window(
        servers, window.waiting().stream().filter(demand -> other.test(demand.server())).toList());
  }

  void release(String window) {
    change(window, this::withoutOwn);
  }

  private Share change(String id, UnaryOperator<Window> change) {
    Window stored = WINDOWS.getOrDefault(registry, id);
    Window result =
        change.apply(stored).equals(stored) ? stored : WINDOWS.edit(registry, id, change);
    return result.servers().getOrDefault(ranges.self(), Share.NONE);
  }
}
