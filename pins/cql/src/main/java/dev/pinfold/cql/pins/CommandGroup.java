package dev.pinfold.cql.pins;

import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.PinRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The commands of a batch that share one conditional write: either a single command, or
/// consecutive reports of different peers that they have pinned or unpinned one CID.
///
/// Used by one thread.
final class CommandGroup {

  /// Keeps the events of one change well below their limit.
  private static final int SIZE_MAX = 32;

  private final Submission first;
  private final List<Integer> places = new ArrayList<>(2);
  private final List<Command.Acknowledge> reports = new ArrayList<>(2);
  private @Nullable JointAcknowledgement joint;

  private CommandGroup(Submission first) {
    this.first = first;
  }

  /// Groups a batch. The groups of one pin keep the order of their commands.
  static List<CommandGroup> of(List<Submission> batch) {
    List<CommandGroup> groups = new ArrayList<>(batch.size());
    Map<Cid, CommandGroup> latest = new HashMap<>();
    for (int place = 0; place < batch.size(); place++) {
      Submission submission = batch.get(place);
      Command.Acknowledge report = finalReport(submission);
      CommandGroup group = latest.get(submission.command().cid());
      if (group == null || report == null || !group.accepts(report)) {
        group = new CommandGroup(submission);
        groups.add(group);
        latest.put(submission.command().cid(), group);
      }
      group.places.add(place);
      if (report != null) {
        group.reports.add(report);
      }
    }
    return groups;
  }

  private static Command.@Nullable Acknowledge finalReport(Submission submission) {
    return submission.operation() == null
            && submission.audited()
            && submission.command() instanceof Command.Acknowledge report
            && (report.observation() == Command.Observation.PINNED
                || report.observation() == Command.Observation.UNPINNED)
        ? report
        : null;
  }

  private boolean accepts(Command.Acknowledge report) {
    return !reports.isEmpty()
        && reports.size() < SIZE_MAX
        && reports.stream().noneMatch(other -> other.peer().equals(report.peer()));
  }

  /// Returns the first command, which names the pin.
  Command command() {
    return first.command();
  }

  /// Starts an attempt to apply all commands.
  Attempt attempt(PinRules rules, @Nullable Actor actor) {
    if (places.size() == 1) {
      return new Attempt(new CommandProposal(rules, first, actor), first.operation());
    }
    JointAcknowledgement proposal = new JointAcknowledgement(rules, reports);
    joint = proposal;
    return new Attempt(proposal, null);
  }

  /// Converts the outcomes of groups into those of their commands, in the order of the batch.
  static List<Outcome> outcomes(List<CommandGroup> groups, List<Outcome> ofGroups) {
    Outcome[] outcomes = new Outcome[groups.stream().mapToInt(group -> group.places.size()).sum()];
    for (int i = 0; i < groups.size(); i++) {
      CommandGroup group = groups.get(i);
      JointAcknowledgement joint = group.joint;
      for (int member = 0; member < group.places.size(); member++) {
        outcomes[group.places.get(member)] =
            joint == null ? ofGroups.get(i) : joint.outcome(member, ofGroups.get(i));
      }
    }
    return Arrays.asList(outcomes);
  }
}
