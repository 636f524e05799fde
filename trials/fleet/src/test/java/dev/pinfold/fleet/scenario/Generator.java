package dev.pinfold.fleet.scenario;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Draws a scenario from a seed by interleaving *episodes*, which are templates of related steps.
///
/// In a template, `x|y` is a random choice. `$p` and `$q` are two hosts, `$c` and `$d` two DAGs,
/// `$block` is a block of `$c`, `$factor` a minimum and maximum, and `$time` a number of seconds.
/// `$owner` is an owner, `$rack` a rack, and `$quota` and `$size` are numbers of bytes. Each seed
/// uses only some of the episodes, so that it repeats and combines them.
public final class Generator {
  /// Selects the episodes of a seed.
  public enum Profile {
    /// Every host reports the truth, so the exceptions for lying hosts never apply.
    STRICT,
    /// One host may also send false reports and exports.
    LYING
  }

  private static final Pattern LIE = Pattern.compile("\\b(report|misreport-sizes|forge-exports) ");

  private static final String PIN = "pin $owner $c $factor";

  /// Every seed may use these episodes, because content is lost where replicas are released.
  private static final List<String> RELEASES = List.of("move $c $p", "factor $c $factor");

  private static final List<String> EPISODES =
      List.of(
          // Clients.
          PIN,
          "unpin $c",
          "unpin $c; wait $time; " + PIN,
          "factor $c 1 1",
          "move $c $p; wait $time; move $c $q",
          "replace $c $d",
          "expire $c $time",
          "clear-origin",
          "import alice $c $factor $p",
          "pin $owner $c.root $factor",
          "pin carol $c.root $factor; pin alice $c $factor; wait $time; unpin $c",
          "pin alice $c 1 1; pin bob $c.root 1 1; wait 5; unpin $c; wait 0.02|0.03|1; kill-agent $p; daemon-gc $p; start $p",
          "pin carol $c.root $factor; wait $time; pin carol $c $factor",
          "upload $owner $c|$c+$d $factor",
          "upload carol $c $factor; upload carol $d $factor",
          // Owners and quotas.
          "quota carol $quota",
          "pin carol $c $factor; quota carol $quota; wait $time; recover $c",
          "pin carol $c $factor; pin carol $d $factor",
          "pin carol $c $factor; wait $time; pin alice $d $factor; replace $c $d",
          "replace $c $d|$d.root; clear-origin; pin carol $c $factor",
          "hand-over|remove-owner carol",
          // Takedowns.
          "pin|upload $owner $c $factor; deny $c; wait $time; purge",
          "snapshot $p; deny $c; purge; wait $time; roll-back $p; start $p",
          "deny $c; block $p $c; purge; wait $time; heal $p; purge",
          // Hosts and disks.
          "power-off $p; wait $time; start $p",
          "kill-agent|stop-agent|kill-daemon $p; wait $time; start $p",
          "power-off|kill-daemon $p; wait $time; wipe|wipe-blocks|replace-disk $p; start $p",
          "power-off $p; wait 150; replace-disk|wipe-blocks $p; start $p",
          "move $c $p; wait 1|5|20; power-off $p; start $p",
          PIN + "; wait 1|5; power-off $p; start $p; wait $time; move $c $p",
          "partition|freeze|drop-responses $q; move $c $p; wait $time; wipe|power-off $p; wait $time; heal $q; start $p",
          "replace $c $d; wait 1|5|20; power-off|wipe $p; start $p",
          "corrupt $p $block; move $c $p; wait $time; recover $c",
          "destroy $p",
          "corrupt $p $block; wait $time; scrub $p",
          "corrupt $p $block",
          "unreadable $p $block; scrub $p; wait $time; heal $p",
          "fill-disk $p 0|150|400; wait $time; heal $p",
          "read-only $p blocks|all; " + PIN + "; wait $time; wait $time; remount $p",
          "read-only $p blocks|all; move $c $p; wait $time; unpin $d",
          "clone $p; wait $time; "
              + PIN
              + "; wait 45|100; move $c $p; wait $time; destroy-clone $p",
          "slow-disk $p 1|5|20",
          "daemon-gc $p",
          "pin-by-hand $p $c",
          "pin-by-hand p1 $c; wait $time; upload $owner $c|$c+$d $factor",
          "snapshot $p; wait $time; unpin $c; wait $time; roll-back $p; start $p",
          "snapshot $p; move $c $p; wait 45|100; roll-back $p; start $p",
          "lose-pins $p; wait $time; gc $p",
          "lose-pin $p $c; clear-origin; wait $time; gc all",
          "lose-pin $p $c; move $c $p; wait $time",
          "move $c $p; wait 100; clear-origin; power-off|destroy $p; wait 100; gc all; start $p",
          "pin|upload $owner $c $factor; wait 0.01|0.2|1|5; clear-origin; power-off all; start all",
          // Networks and pauses.
          "partition|drop-responses|isolate|freeze $p; wait $time; heal $p",
          // Wrong reports. Only one host lies, because Pinfold trusts a majority.
          "report p1 $c pinned|missing|failed|unpinned|over-quota|huge|large|tiny",
          "misreport-sizes p1 huge|large|tiny; pin alice $c $factor; pin bob $c $factor",
          "pin alice|bob $c $factor; pin bob $c $factor; report p1 $c pinned|over-quota|huge|tiny",
          // Servers.
          "failover 0|5|60|150",
          "store-outage hang|fail 5|20|70|150",
          "clock 90|3600|259200|-90|-259200; wait $time; wait $time; clock 0",
          "expire $c 200|86400; clock 90|3600|259200; wait $time; wait 45|100; clock 0",
          "expire $c 86400; clock 259200; failover 0|5|150; wait 45|100; clock 0",
          "backup; wait $time; wait $time; restore; wait $time; release-unpins",
          // Operators.
          "gc $p",
          "recover $c",
          "remove-peer $p; wait $time; kill-agent $p; start $p",
          "join p5 local",
          "second-agent $p; wait $time; " + PIN + "; wait $time; factor $c 1 1");

  /// The episodes of the seeds whose hosts have racks, regions and small disks.
  private static final List<String> FLEET_EPISODES =
      List.of(
          // Capacity.
          "disk|storage-max $p $size",
          "storage-max all $size; " + PIN + "; unpin $d",
          "disk all 900; pin $owner c 1 1; wait 20; pin $owner f 1 1; wait 20; drain $p",
          // Correlated outages.
          "power-off $rack; wait $time; " + PIN + "; wait $time; start $rack",
          "partition $rack; wait 100; heal $rack",
          "partition all; wait 100; heal $p; wait $time; heal $q; wait $time; heal all",
          "kill-agent|power-off all; start $p; wait 100; resume-repairs; wait $time; start all",
          // Modes.
          "drain $p; retire $p 20|100",
          "drain $p; wait $time; pin|upload $owner $c $factor; retire $p 0|20",
          "join p6 local $rack eu|us; drain $p; wait $time; retire $p 0|100",
          "corrupt $q $block; drain $p; retire $p 100",
          "drain $p|$rack; wait $time; uncordon $p",
          "cordon $p; " + PIN + "; wait $time; uncordon $p|$q",
          "maintenance $p 30|120|300; power-off $p; wait 100; start $p",
          // Rebalancing.
          "rebalance|keep-balanced 0|20",
          "join p6 local $rack eu|us; rebalance 0|20; wait $time; stop-rebalance",
          // Storage classes.
          "class $owner eu|us",
          "class alice eu|us; pin alice $c $factor; wait $time; class alice|alice,eu|alice,us",
          "pin|pin|upload $owner $c $factor eu|us");

  /// The episodes of the seeds with a content backup.
  private static final List<String> BACKUP_EPISODES =
      List.of(
          "wait 20; clear-origin; wipe|wipe-blocks|replace-disk all; start all",
          "clear-origin; power-off all; join p7 local; wait 100; wait $time; start all",
          "clear-origin; corrupt all $block; scrub $p",
          "backup; unpin $c; clear-origin; wait 20; gc all; wait $time; restore",
          "unpin $c; clear-origin; wait $time; daemon-gc all; "
              + PIN
              + "; wait 0.02|0.2; daemon-gc all",
          "target-down; " + PIN + "; wait $time; target-up",
          "unmount-target; " + PIN + "; wait $time; wait $time; mount-target|start-new-backup",
          "unmount-target; failover 0|60; " + PIN + "; wait 45; mount-target|start-new-backup",
          "damage-target $block",
          "forge-exports p1; " + PIN);

  /// The episodes of the seeds whose local hosts have ZFS pools.
  private static final List<String> POOL_EPISODES =
      List.of(
          "degrade-pool $p",
          "degrade-pool $p; degrade-pool $q; " + PIN,
          "degrade-pool $p|all; wait $time; replace-device $p",
          "degrade-pool $p; wait $time; destroy $p",
          "suspend-pool|hang-zfs $p; " + PIN + "; wait 45|100; heal $p",
          "corrupt $p $block; wait $time; replace-device $p");

  private static final String POLICY =
      "tier $owner hot,0,60|hot,0,60|hot,60,120|warm,0,60|hot,0,0|cold,0,0";

  /// The episodes of the seeds whose hosts have tiers.
  private static final List<String> TIER_EPISODES =
      List.of(
          POLICY,
          "wait 70; read $c; wait $time",
          "wait 70; read $c; wait 0.02|0.2|1; power-off|wipe $p; start $p",
          "wait 70; read $c; failover 0|60");

  /// The episodes of the seeds with several servers.
  private static final List<String> RANGE_EPISODES =
      List.of(
          "add-server",
          "add-server; wait $time; kill-server",
          "add-server; wait 20|45; stall-server 5|20|70|150",
          "add-server; wait 45; destroy $p; wait 45|100; stall-server 70; kill-server",
          "add-server; wait 45; move $c $p; wait 0.02|0.2|1; stall-server 20|70");

  /// The episodes of the seeds with a tracked name.
  private static final List<String> TRACKING_EPISODES =
      List.of(
          "publish $c; wait 11|20|45; publish $d; wait 11|20; publish $c",
          "publish $c; wait 10|10.2|11; failover 0|5",
          "publish $c; wait 11; power-off|wipe $p; start $p",
          "publish $c; clear-origin; wait 11|45; drop-pending; wait $time",
          "publish $c; wait 11; deny $c; purge",
          "publish-stale a|b|c|d|e|f; wait 20",
          "fail-resolution; wait $time; publish $c",
          "publish $c; wait $time; untrack keep|unpin; wait $time; track 1|2 1|2");

  /// A stored direct pin gets a recursive request whose source disappears.
  private static final String UNFETCHABLE =
      "pin $owner $c.root $factor; wait 20; pin $owner $c $factor; clear-origin; wait 45|100; "
          + "drain|cordon $p; retire $p 20|100";

  /// One in this many seeds begins with [#UNFETCHABLE].
  private static final int UNFETCHABLE_EVERY = 16;

  /// One in this many seeds has a tracked name.
  private static final int TRACKING_EVERY = 8;

  /// One in this many seeds has tiers.
  private static final int TIERS_EVERY = 8;

  /// One in this many seeds has ZFS pools.
  private static final int POOLS_EVERY = 8;

  /// One in this many seeds has a content backup.
  private static final int BACKUP_EVERY = 16;

  private final SplittableRandom random;
  private final Profile profile;
  private final boolean backedUp;
  private final boolean operated;
  private final List<String> hosts;
  private final List<Block> contents = new ArrayList<>(Contents.ROOTS);

  private Generator(long seed, Profile profile) {
    this.profile = profile;
    random = new SplittableRandom(seed);
    backedUp = seed % BACKUP_EVERY == 0;
    operated = random.nextBoolean();
    hosts =
        IntStream.rangeClosed(1, pick(operated ? List.of(3, 4, 4, 5) : List.of(2, 3, 3, 4)))
            .mapToObj(i -> "p" + i)
            .toList();
    Collections.shuffle(contents, random);
    contents.subList(random.nextInt(2, 5), contents.size()).clear();
  }

  public static Scenario draw(long seed, Profile profile) {
    Generator generator = new Generator(seed, profile);
    List<String> steps = generator.setUp();
    List<String> episodes = generator.episodes();
    if (seed % POOLS_EVERY == 3) {
      steps.replaceAll(step -> step.replace(" local", " zfs"));
      generator.insert(POOL_EPISODES, episodes);
    }
    if (seed % TIERS_EVERY == 5) {
      generator.addTiers(steps);
      generator.insert(TIER_EPISODES, episodes);
    }
    if (seed % TRACKING_EVERY == 7) {
      steps.addAll(generator.expand("publish $c; track 1|1|2 1|2; wait 20"));
      generator.insert(TRACKING_EPISODES, episodes);
    }
    if (seed % UNFETCHABLE_EVERY == 6) {
      // The set-up requests all contents except the first.
      steps.addAll(
          generator.expand(UNFETCHABLE.replace("$c", generator.contents.getFirst().name())));
    }
    if (steps.contains("set servers 2")) {
      generator.insert(RANGE_EPISODES, episodes);
    }
    steps.addAll(episodes);
    return new Scenario(seed, steps);
  }

  private List<String> setUp() {
    List<String> steps =
        expand("set reallocate-after -1|0|40|40|60; set servers 1|1|1|2; set attempts 2|1000|1000");
    steps.addAll(expand("set upload-host 0|1; quota carol $quota"));
    if (operated) {
      steps.addAll(expand("set racks 0|1|1; set gc-watermark 0|50|80; set transfers 1|128"));
    }
    if (backedUp) {
      steps.addAll(expand("set content-backup 60|86400"));
    }
    boolean small = operated && random.nextBoolean();
    for (String host : hosts) {
      steps.addAll(
          expand(
              "join "
                  + host
                  + " local|local|local|local|local|remote|remote|hash-on-read"
                  + (operated ? " $rack eu|eu|us" : "")));
      if (small) {
        steps.addAll(expand("disk|storage-max " + host + " $size"));
      }
    }
    if (operated) {
      steps.addAll(expand("class alice|bob,eu|bob,us|carol,eu"));
    }
    for (Block root : contents.subList(1, contents.size())) {
      steps.addAll(expand(PIN.replace("$c", root.name())));
    }
    steps.addAll(expand("wait $time"));
    return steps;
  }

  private List<String> episodes() {
    List<String> enabled = new ArrayList<>(RELEASES);
    Stream.generate(() -> pick(operated && random.nextBoolean() ? FLEET_EPISODES : EPISODES))
        .filter(this::isAllowed)
        .limit(random.nextInt(3, 12))
        .forEach(enabled::add);
    Stream.generate(() -> pick(BACKUP_EPISODES))
        .filter(this::isAllowed)
        .limit(backedUp ? 5 : 0)
        .forEach(enabled::add);
    List<String> steps = new ArrayList<>();
    List<List<String>> open = new ArrayList<>();
    for (int left = random.nextInt(5, 13); left > 0 || !open.isEmpty(); ) {
      if (left > 0 && random.nextInt(1 + 2 * open.size()) == 0) {
        open.add(expand(pick(enabled) + (random.nextBoolean() ? "; wait $time" : "")));
        left--;
      }
      steps.add(pick(open).removeFirst());
      open.removeIf(List::isEmpty);
    }
    return steps;
  }

  private boolean isAllowed(String episode) {
    return profile == Profile.LYING || !LIE.matcher(episode).find();
  }

  private void addTiers(List<String> setUp) {
    for (int i = 0; i < setUp.size(); i++) {
      String step = setUp.get(i);
      if (step.startsWith("join ")) {
        setUp.set(
            i,
            step
                + (operated ? " " : " r1 eu ")
                + pick(List.of("hot", "hot", "warm", "cold", "cold")));
      }
    }
    setUp.addAll(0, expand("tier alice hot 0 60; " + POLICY + "; " + POLICY));
  }

  /// Runs after the other draws, and so does not change them.
  private void insert(List<String> templates, List<String> steps) {
    for (int left = 3; left > 0; left--) {
      int position = random.nextInt(steps.size());
      for (String step : expand(pick(templates))) {
        steps.add(position, step);
        position = Math.min(steps.size(), position + random.nextInt(1, 4));
      }
    }
  }

  private List<String> expand(String template) {
    String host = pick(hosts);
    Block root = pick(contents);
    String bound =
        template
            .replace("$owner", "alice|bob|carol")
            .replace("$quota", "0|300|600|600|1100|1600")
            .replace("$size", "450|900|1400|2000|4000")
            .replace("$rack", pick(List.of("r1", "r2", "r3")))
            .replace("$p", host)
            .replace("$q", pickOther(hosts, host))
            .replace("$c", root.name())
            .replace("$d", pickOther(contents, root).name())
            .replace("$block", pick(root.dag()).name())
            .replace("$time", "0.01|0.2|1|5|10|20|45|100")
            .replace("$factor", "1,1|1,1|1,2|2,2|2,2|2,3|3,3|-1,-1");
    String chosen =
        Pattern.compile("[^ ;]+")
            .matcher(bound)
            .replaceAll(word -> pick(List.of(word.group().split("\\|", -1))));
    return new ArrayList<>(Scenario.parse(chosen.replace(',', ' ')).steps());
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private <T> T pickOther(List<T> values, T taken) {
    return pick(values.stream().filter(value -> !value.equals(taken)).toList());
  }
}
