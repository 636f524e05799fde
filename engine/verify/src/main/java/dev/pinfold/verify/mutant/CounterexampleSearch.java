package dev.pinfold.verify.mutant;

import dev.pinfold.verify.explore.Explorer;
import dev.pinfold.verify.explore.Explorer.Move;
import dev.pinfold.verify.explore.HistorySearch;
import dev.pinfold.verify.explore.Property;
import dev.pinfold.verify.explore.Queued;
import dev.pinfold.verify.explore.StateGraph;
import dev.pinfold.verify.protocol.Configuration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Searches the model with queues for a mutant's counterexample.
public final class CounterexampleSearch {

  private static final int STATES_MAX = 2_000_000;

  private CounterexampleSearch() {}

  /// A counterexample.
  ///
  /// @param states the number of states visited
  /// @param way the shortest path to the violation
  /// @param circle the cycle of a liveness violation; otherwise empty
  /// @param starving the transaction that never commits, or -1
  public record Counterexample(int states, List<Move> way, List<Move> circle, int starving) {

    /// Returns the number of steps in the path.
    public int length() {
      return way.size() - 1;
    }
  }

  /// Returns a violation of the property that the mutant should break, or null if there is none.
  public static @Nullable Counterexample of(Mutant mutant) {
    return find(mutant.configuration(), mutant.breaks());
  }

  static @Nullable Counterexample find(Configuration configuration, Property property) {
    Queued semantics = new Queued(configuration);
    return switch (property) {
      case NO_DEADLOCK, EXCLUSION, STRICTNESS ->
          example(new Explorer(semantics, STATES_MAX, true).explore(List.of(property)));
      case SERIALIZABLE -> example(new HistorySearch(semantics, STATES_MAX).search());
      case PROGRESS -> {
        StateGraph graph = new Explorer(semantics, STATES_MAX, false).graph();
        List<Integer> starving = graph.starving();
        if (starving.isEmpty()) {
          yield null;
        }
        StateGraph.Lasso lasso = graph.lasso(starving.getFirst());
        yield new Counterexample(graph.states(), lasso.way(), lasso.circle(), starving.getFirst());
      }
      case CAN_FINISH, NO_OVERTAKING ->
          throw new IllegalArgumentException("cannot search for a counterexample to " + property);
    };
  }

  private static @Nullable Counterexample example(Explorer.Outcome outcome) {
    Explorer.Finding finding = outcome.finding();
    return finding == null
        ? null
        : new Counterexample(outcome.states(), finding.way(), List.of(), -1);
  }
}
