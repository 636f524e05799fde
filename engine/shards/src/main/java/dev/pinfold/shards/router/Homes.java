package dev.pinfold.shards.router;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.HomeLayout;
import dev.pinfold.documents.storage.SlotHash;
import dev.pinfold.shards.map.Home;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.RegionRules;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.plan.RegionOverview;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Manages the homes and shares of a cluster, and issues hash tags.
///
/// Safe for use by many threads.
public record Homes(Router router) {
  private static final int KEY_BYTES_MAX = 256;

  /// An issued hash tag at the start of an id: the key, the home and a number.
  private static final Pattern ISSUED = Pattern.compile("\\{([^{}]+):([\\w-]+):\\d+}");

  /// How long [#adopt] waits while the shard map does not change.
  private static final Duration STALL = Duration.ofMinutes(10);

  private static final Duration POLL = Duration.ofMillis(200);

  /// The place of a document id.
  ///
  /// @param home the home that contains the slot, or null
  /// @param namedHome the home that the id's hash tag names, or null. It differs from `home` if the
  ///     tag was not issued by this cluster
  public record Location(
      int slot, int shard, @Nullable String home, @Nullable String namedHome, List<Node> nodes) {}

  /// Starts to create a home. Hash tags are issued once [#overview] reports it as ready.
  ///
  /// @throws ProblemException as [RegionRules#add] does
  public void add(String name, String region) {
    change(new Request.AddHome(name, region));
  }

  /// Starts to move a home to another region. Its hash tags stay valid.
  ///
  /// @throws ProblemException as [RegionRules#move] does
  public void move(String name, String region) {
    change(new Request.MoveHome(name, region));
  }

  /// Replaces the shares of the regions. An empty map removes them.
  ///
  /// @throws ProblemException as [RegionRules#share] does
  public void share(Map<String, Integer> shares) {
    change(new Request.SetShares(shares));
  }

  public RegionOverview overview() {
    return ask(new Request.SurveyRegions(), RegionOverview.class);
  }

  private void change(Request request) {
    boolean _ = ask(request, Boolean.class);
    router.amendWithRetry(null);
  }

  private <T> T ask(Request request, Class<T> reply) {
    return router.retry(() -> router.ask(Shard.DIRECTORY, request, reply));
  }

  /// See [dev.pinfold.documents.HomeRegions#homeTag]. It needs no other node for a known home.
  public String tag(String key, String name) {
    if (key.isEmpty()
        || key.getBytes(UTF_8).length > KEY_BYTES_MAX
        || key.contains("{")
        || key.contains("}")) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_ID,
              "the key of a hash tag has 1 to " + KEY_BYTES_MAX + " bytes and no braces"));
    }
    if (!isReady(name)) {
      router.amendWithRetry(null);
    }
    Slots slots = RegionRules.requireHome(router.map(), name).slots();
    if (!isReady(name)) {
      throw notReady(name);
    }
    SlotHash hash = router.map().hash();
    for (int suffix = 0; ; suffix++) {
      String tag = "{" + key + ":" + name + ":" + suffix + "}";
      if (slots.has(hash.slot(tag.getBytes(UTF_8)))) {
        return tag;
      }
    }
  }

  /// Returns the key of a hash tag: its text without the braces, and without the home and number
  /// that an issued tag has.
  ///
  /// @throws ProblemException `invalid_id`
  public String keyOf(String tag) {
    if (!tag.matches("\\{[^{}]+}")) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_ID,
              "expected a hash tag with its braces, such as {alice}"));
    }
    router.amendWithRetry(null);
    Matcher issued = issued(tag);
    return issued == null ? tag.substring(1, tag.length() - 1) : issued.group(1);
  }

  private @Nullable Matcher issued(String id) {
    Matcher issued = ISSUED.matcher(id);
    return issued.lookingAt() && router.map().regions().home(issued.group(2)) != null
        ? issued
        : null;
  }

  /// Returns where a document with this id is stored, whether or not it exists.
  ///
  /// @throws ProblemException `invalid_id`
  public Location locate(String id) {
    router.amendWithRetry(null);
    int slot = new Catalog(router, true).slot(id);
    int _ = router.retry(() -> router.route(slot)).shard();
    ShardMap map = router.map();
    Matcher issued = issued(id);
    synchronized (map) {
      Shard shard = map.owners(new Slots(slot, slot + 1)).getFirst();
      Home home = map.regions().covering(new Slots(slot, slot + 1));
      return new Location(
          slot,
          shard.id(),
          home == null ? null : home.name(),
          issued == null ? null : issued.group(2),
          shard.copies().stream()
              .map(copy -> Objects.requireNonNull(map.node(copy.node())))
              .toList());
    }
  }

  /// Returns the homes in the local map, or null if there are none.
  public @Nullable HomeLayout layout() {
    List<HomeLayout.Entry> homes =
        router.map().regions().homes().stream()
            .map(home -> new HomeLayout.Entry(home.name(), home.region(), home.firstSlot()))
            .toList();
    return homes.isEmpty() ? null : new HomeLayout(router.map().hash(), homes);
  }

  /// See [dev.pinfold.documents.HomeRegions#adoptHomes].
  public void adopt(HomeLayout layout) {
    router.amendWithRetry(null);
    if (!layout.hash().equals(router.map().hash())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.HOMES_DIFFER,
              "the backup has homes, but this cluster hashes ids differently, so documents would"
                  + " leave their regions: bootstrap a new cluster with shards.homes-from set to"
                  + " the backup's location"));
    }
    change(
        new Request.AdoptHomes(
            layout.homes().stream()
                .map(home -> new Home(home.name(), home.region(), home.firstSlot(), false))
                .toList()));
    layout.homes().forEach(home -> awaitReady(home.name()));
  }

  private void awaitReady(String name) {
    long changed = System.nanoTime();
    while (!isReady(name)) {
      long epoch = router.map().epoch();
      try {
        router.map().awaitAfter(epoch, POLL);
      } catch (InterruptedException _) {
        throw RetryableErrors.cancelled();
      }
      router.amendWithRetry(null);
      if (router.map().epoch() > epoch) {
        changed = System.nanoTime();
      } else if (System.nanoTime() - changed > STALL.toNanos()) {
        throw notReady(name);
      }
    }
  }

  private boolean isReady(String name) {
    Home home = router.map().regions().home(name);
    return home != null && home.ready();
  }

  private static ProblemException notReady(String name) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.BUSY,
            ErrorCodes.HOME_NOT_READY,
            "home "
                + name
                + " is still being created; \"pinfold cluster plan\" shows the remaining steps"));
  }
}
