package dev.pinfold.cql.pins.load;

import dev.pinfold.pins.Share;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The configuration of a bulk load.
///
/// @param work a directory for this load alone, which is deleted when the load has finished
/// @param source identifies the input; only a load with the same source resumes
/// @param sstables where and how to write SSTables; null to send the rows over CQL
/// @param share the pins that this machine adds; no other share may add the same CID
/// @param repeatable whether reading the input again yields exactly the same pins, so that another
///   machine can repeat a share whose directory is lost
public record LoadOptions(
    Path work, String source, @Nullable SsTables sstables, Share share, boolean repeatable) {
  /// The end of the writer's name of each machine in a divided load.
  public static final String LOADER = " (bulk load)";

  /// Configures a load on one machine.
  public LoadOptions(Path work, String source, @Nullable SsTables sstables) {
    this(work, source, sstables, Share.WHOLE, false);
  }

  /// The output of a load that writes SSTables.
  ///
  /// @param directory receives the files of each table in `KEYSPACE/TABLE`
  /// @param cassandra a Cassandra installation, with its jars in this directory or in `lib`
  /// @param java the `java` command that runs that Cassandra
  public record SsTables(Path directory, Path cassandra, String java) {}

  /// Returns everything that a resumed load must share with the interrupted one.
  String identity() {
    return sstables == null
        ? source
        : source + " as SSTables in " + sstables.directory().toAbsolutePath().normalize();
  }
}
