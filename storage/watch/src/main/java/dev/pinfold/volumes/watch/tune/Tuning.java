package dev.pinfold.volumes.watch.tune;

import dev.pinfold.volumes.plan.Plan;
import dev.pinfold.volumes.plan.Step;
import dev.pinfold.volumes.spec.ShardSpec;
import dev.pinfold.volumes.spec.Tier;
import dev.pinfold.volumes.spec.VolumesSpec;
import dev.pinfold.volumes.tool.Dataset;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.FailureType;
import dev.pinfold.volumes.tool.Property;
import dev.pinfold.volumes.tool.Zfs;
import dev.pinfold.volumes.tool.ZfsCommand;
import dev.pinfold.volumes.watch.measure.DatasetMeasure;
import dev.pinfold.volumes.watch.measure.Measurement;
import dev.pinfold.volumes.watch.measure.Vdev;
import dev.pinfold.volumes.watch.rules.Metric;
import dev.pinfold.volumes.watch.rules.TuningRule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;

/// Proposes property changes, turns them into plans, and evaluates their effect. It changes nothing
/// itself: an [dev.pinfold.volumes.plan.Execution] applies the plans.
///
/// Safe for use by many threads.
public final class Tuning {

  private static final double CACHE_POOR = 0.85;

  /// Calls a second from which on a shard is read all the time.
  private static final double BUSY = 20;

  /// Calls a second up to which it is used now and then.
  private static final double IDLE = 0.1;

  private final List<TuningRule> rules;
  private final DatasetName root;

  /// @param root outside of which nothing is proposed
  public Tuning(List<TuningRule> rules, DatasetName root) {
    this.rules = rules.stream().sorted(Comparator.comparingInt(TuningRule::priority)).toList();
    this.root = root;
  }

  /// What would fit better, the most important first; of each property of a dataset one at most.
  public List<Proposal> propose(Window window) {
    List<Proposal> proposals = new ArrayList<>();
    Measurement last = window.after();
    last.datasets()
        .forEach(
            (dataset, facts) -> {
              // The root itself holds no files of ours.
              if (dataset.isWithin(root) && !dataset.equals(root)) {
                propose(dataset, facts, window.of(dataset), proposals);
              }
            });
    proposals.sort(Comparator.comparingInt(proposal -> proposal.rule().priority()));
    return proposals;
  }

  private void propose(
      DatasetName dataset, DatasetMeasure facts, Map<Metric, Double> known, List<Proposal> into) {
    List<String> touched = new ArrayList<>();
    for (TuningRule rule : rules) {
      Property now = facts.setting(rule.property());
      boolean applies =
          now.isSet()
              && (rule.present().isEmpty() || rule.present().contains(now.value()))
              && rule.conditions().stream().allMatch(condition -> condition.holds(known))
              && !touched.contains(rule.property());
      if (applies) {
        String to = value(rule.value(), known);
        if (!to.equals(now.value())) {
          touched.add(rule.property());
          into.add(new Proposal(rule, dataset, now, to, evidence(rule, known)));
        }
      }
    }
  }

  private static String value(TuningRule.Value value, Map<Metric, Double> known) {
    return switch (value) {
      case TuningRule.Value.Fixed(String text) -> text;
      case TuningRule.Value.ReadSize(long min, long max) -> {
        long wanted = (long) Math.ceil(known.getOrDefault(Metric.READ_BYTES, (double) max));
        long power = Long.highestOneBit(Math.max(1, wanted - 1)) << 1;
        yield Long.toString(Math.clamp(power, min, max));
      }
    };
  }

  private static Map<Metric, Double> evidence(TuningRule rule, Map<Metric, Double> known) {
    Map<Metric, Double> evidence = new EnumMap<>(Metric.class);
    for (TuningRule.Condition condition : rule.conditions()) {
      Double value = known.get(condition.metric());
      if (value != null) {
        evidence.put(condition.metric(), value);
      }
    }
    Double goal = known.get(rule.goal().metric());
    if (goal != null) {
      evidence.put(rule.goal().metric(), goal);
    }
    return evidence;
  }

  /// The plan of a proposal; empty if the property is so already.
  public Plan plan(Proposal proposal, Zfs zfs) {
    List<Step> steps = new ArrayList<>();
    if (!current(proposal.dataset(), proposal.rule().property(), zfs)
        .value()
        .equals(proposal.to())) {
      steps.add(
          Step.of(
              "set "
                  + proposal.rule().property()
                  + " from "
                  + proposal.from().value()
                  + " to "
                  + proposal.to()
                  + ": "
                  + proposal.rule().why(),
              set(proposal.dataset(), proposal.rule().property(), proposal.to())));
    }
    List<String> notes =
        proposal.rule().effect() == TuningRule.Effect.NEW_WRITES
            ? List.of(
                proposal.rule().property()
                    + " applies to new writes only; existing data is unchanged until"
                    + " it is rewritten")
            : List.of();
    return new Plan(root, zfs.poolGuid(root.pool()), steps, notes);
  }

  /// The plan that takes a change back; empty if somebody has changed the property since.
  public Plan undo(Trial trial, Zfs zfs) {
    Property now = current(trial.dataset(), trial.property(), zfs);
    List<Step> steps = new ArrayList<>();
    if (now.value().equals(trial.to()) && now.isLocal()) {
      String what =
          "set " + trial.property() + " back to " + trial.from().value() + ": it did not help";
      steps.add(
          Step.of(
              what,
              trial.from().isLocal()
                  ? set(trial.dataset(), trial.property(), trial.from().value())
                  : ZfsCommand.zfs(trial.dataset(), "inherit", trial.property(), trial.dataset())));
    }
    return new Plan(root, zfs.poolGuid(root.pool()), steps, List.of());
  }

  /// The note of a change that is about to be made.
  public Trial trial(Proposal proposal, Window before, Instant now) {
    return new Trial(
        proposal.rule().name(),
        proposal.dataset(),
        proposal.rule().property(),
        proposal.from(),
        proposal.to(),
        before.of(proposal.dataset()),
        now);
  }

  /// Whether a change helped.
  ///
  /// @param after begun after the change
  public Trial.Verdict judge(Trial trial, Window after) {
    TuningRule rule =
        rules.stream().filter(one -> one.name().equals(trial.rule())).findFirst().orElse(null);
    if (rule == null || after.before().at().isBefore(trial.at())) {
      return Trial.Verdict.NOT_KNOWN;
    }
    TuningRule.Goal goal = rule.goal();
    Double was =
        trial
            .before()
            .getOrDefault(
                goal.metric(),
                goal.metric() == Metric.COMPRESS_RATIO_NEW
                    ? trial.before().get(Metric.COMPRESS_RATIO)
                    : null);
    Double is = after.of(trial.dataset()).get(goal.metric());
    if (was == null || is == null) {
      return Trial.Verdict.NOT_KNOWN;
    }
    return goal.isMet(was, is) ? Trial.Verdict.HELPED : Trial.Verdict.NOT_HELPED;
  }

  /// What only a person can do something about.
  public List<Advice> advise(Window window) {
    List<Advice> advice = new ArrayList<>();
    Measurement last = window.after();
    last.pools()
        .forEach(
            (name, pool) -> {
              for (Vdev vdev : pool.status().vdevs()) {
                if (vdev.nativeBytes() > vdev.blockBytes()) {
                  advice.add(
                      new Advice(
                          name,
                          vdev.name()
                              + " uses blocks of "
                              + vdev.blockBytes()
                              + " bytes but has sectors of "
                              + vdev.nativeBytes()
                              + ", so each small write requires a read. ashift cannot be changed; replace"
                              + " the vdev when you recreate the pool"));
                }
              }
            });
    OptionalDouble hits =
        last.arc() == null || window.before().arc() == null
            ? OptionalDouble.empty()
            : last.arc().hitRatio(window.before().arc());
    if (hits.isPresent() && hits.getAsDouble() < CACHE_POOR) {
      advice.add(
          new Advice(
              root.pool(),
              String.format(
                  Locale.ROOT,
                  "the cache hit rate is %.0f %%. More memory helps most, followed by a special vdev"
                      + " for metadata, which must be as redundant as the pool, and then a cache"
                      + " device, whose index uses memory. Pinfold never adds these automatically",
                  100 * hits.getAsDouble())));
    }
    return advice;
  }

  /// Which shards another tier would fit better.
  public List<Advice> tiers(Window window, VolumesSpec spec) {
    List<Advice> advice = new ArrayList<>();
    for (ShardSpec shard : spec.shards().values()) {
      Map<Metric, Double> known = window.of(spec.dataset(shard));
      Double reads = known.get(Metric.READS);
      Double writes = known.get(Metric.WRITES);
      Tier fits =
          reads == null || writes == null
              ? shard.tier()
              : reads >= BUSY ? Tier.HOT : reads + writes <= IDLE ? Tier.WARM : shard.tier();
      // What is written once and read in order is known to a person only.
      if (fits != shard.tier() && (shard.tier() != Tier.COLD || fits == Tier.HOT)) {
        advice.add(
            new Advice(
                shard.name(),
                String.format(
                    Locale.ROOT,
                    "%.1f reads and %.1f writes per second fit the tier %s, not %s: set"
                        + " the tier in the volumes file, stop the server, and run pinfold zfs move %s",
                    reads,
                    writes,
                    fits.name().toLowerCase(Locale.ROOT),
                    shard.tier().name().toLowerCase(Locale.ROOT),
                    shard.name())));
      }
    }
    return advice;
  }

  private static Property current(DatasetName dataset, String property, Zfs zfs) {
    Dataset found = zfs.dataset(dataset, List.of(property));
    if (found == null) {
      throw FailureType.NOT_FOUND.failure("get", dataset.text(), "");
    }
    return found.property(property);
  }

  private static ZfsCommand set(DatasetName dataset, String property, String value) {
    return ZfsCommand.zfs(dataset, "set", property + "=" + value, dataset);
  }
}
