package dev.pinfold.volumes.watch;

import dev.pinfold.volumes.spec.WatchSpec;
import dev.pinfold.volumes.watch.alert.Alert;
import dev.pinfold.volumes.watch.alert.AlertBoard;
import dev.pinfold.volumes.watch.alert.AlertFile;
import dev.pinfold.volumes.watch.alert.Escalation;
import dev.pinfold.volumes.watch.forecast.Forecast;
import dev.pinfold.volumes.watch.forecast.History;
import dev.pinfold.volumes.watch.measure.Measurement;
import java.util.List;
import java.util.Map;

/// Evaluates alerts once, without writing state or sending notifications. It starts from the state
/// that a [Watcher] has saved in the same directory, if any.
///
/// One measurement cannot determine baseline latency or replication lag, so those alerts remain as
/// the watcher recorded them.
public final class AlertPreview {

  private AlertPreview() {}

  /// Evaluates a measurement.
  ///
  /// @return the result, with both firing and pending alerts
  /// @throws dev.pinfold.base.ProblemException `invalid_alerts`
  public static Watcher.Found at(WatchSpec spec, Measurement measurement) {
    AlertFile file = new AlertFile(spec.state());
    Map<String, Forecast> forecasts =
        new Growth(new History(spec.state().resolve(Watcher.HISTORY))).forecasts(measurement);
    AlertBoard board = file.board();
    for (AlertFile.Acknowledgement one : file.orders().acknowledged()) {
      board = board.acknowledge(one.rules(), one.subjects(), one.at());
    }
    AlertBoard.Round round =
        board.step(
            spec.rules(),
            Readings.of(measurement, Map.of(), forecasts, Map.of()),
            List.of(),
            new Escalation(List.of()),
            measurement.at());
    List<Alert> alerts =
        round.board().alerts().stream()
            .filter(alert -> alert.phase() != Alert.Phase.ENDED)
            .toList();
    return new Watcher.Found(measurement, forecasts, alerts, Map.of());
  }
}
