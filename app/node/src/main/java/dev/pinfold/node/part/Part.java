package dev.pinfold.node.part;

import dev.pinfold.http.Router;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.http.form.Spool;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.PartCheck;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.lifecycle.Readiness;
import dev.pinfold.node.store.Store;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An optional part of the server, such as backup or shards. A part runs on the leader, and a
/// standalone server is always the leader. A part that is not configured still serves its routes,
/// which report that.
public interface Part extends PartCheck {

  /// Returns the part's routes in the admin API. A follower serves none of them.
  Routes<?> routes();

  /// Runs before the store opens, for example to mount its volume.
  /// @param closing runs its steps after the store has closed
  Starter prepare(NodeConfig config, Closing closing);

  /// Checks that this machine has the keys, files and access that the part needs. Every cluster
  /// member runs this periodically, and reports a failure as an alert.
  default void check(NodeConfig config) {}

  /// Throws if the part has evidence that a cluster already exists. Runs before a member bootstraps
  /// a cluster with an empty database.
  /// It may restore that cluster's database instead.
  /// @param stopping whether the member is shutting down
  default void verifyNewCluster(NodeConfig config, BooleanSupplier stopping) {}

  /// Throws if the part has evidence that data of the open store is lost. Runs before the server
  /// writes to the store, and before it opens the documents.
  default void verifyStore(Store store) {}

  /// The second half of a part's startup.
  interface Starter {
    /// Runs once the store is open, before any request or background job. A failure stops the
    /// server or ends the leader's term, so start anything that the server can run without through
    /// [Context#optional].
    Running start(Context context);
  }

  /// The components that a part may use.
  /// @param documents null if the server has none
  /// @param uploads null if the server has no IPFS daemon
  /// @param scratch maps a name to a private directory on the database's file system
  /// @param takedownListeners run after the denylist has changed or denied pins were removed. The
  ///     list is thread-safe, and a listener must not block
  /// @param closing runs its steps after the last request and before the store closes
  record Context(
      Store store,
      @Nullable DocumentStore documents,
      @Nullable Uploads uploads,
      Spool spool,
      Readiness readiness,
      Function<String, Path> scratch,
      Components components,
      List<Runnable> takedownListeners,
      Closing closing) {

    /// Starts a component in the background, with retries. See [Components#start].
    public <T> Components.Component<T> optional(
        String source, String subject, Function<Closing, T> start) {
      return components.start(source, subject, start, closing);
    }

    /// Returns the writer of audit events for the part's routes.
    public Audit audit() {
      return new Audit(store.services().audit());
    }
  }

  /// The contributions of a started part.
  /// @param routes [#routes] with their handlers
  /// @param alerts supplies the firing alerts without blocking
  /// @param metrics at most one collector per class
  record Running(Router routes, Supplier<List<Alert>> alerts, List<MultiCollector> metrics) {

    public Running(Router routes, Supplier<List<Alert>> alerts, MultiCollector... metrics) {
      this(routes, alerts, List.of(metrics));
    }
  }
}
