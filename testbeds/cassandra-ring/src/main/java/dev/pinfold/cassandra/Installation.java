package dev.pinfold.cassandra;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The ring's Cassandra in the layout of an installation, for programs that use its jars.
///
/// @param home the directory with `lib`
/// @param java the `java` command that runs Cassandra
public record Installation(Path home, String java) {

  /// Links the jars into `home/lib`.
  public static Installation in(Path home) throws IOException {
    Path lib = Files.createDirectories(home.resolve("lib"));
    for (Path jar : ServerClassPath.load().jars()) {
      Files.createSymbolicLink(lib.resolve(jar.getFileName()), jar);
    }
    return new Installation(home, ServerJava.find().command());
  }

  /// Runs `sstableloader`, which streams the SSTables of one table to all their replicas.
  ///
  /// @param table a directory `KEYSPACE/TABLE`
  /// @throws dev.pinfold.base.ProblemException `program_failed`
  public void stream(RingNode contact, Path table) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(java, "-Xmx256m", "-XX:TieredStopAtLevel=1"));
    command.add("-XX:+PerfDisableSharedMem");
    command.addAll(NodeCommand.access());
    command.addAll(new NodeFiles(contact.directory()).options());
    command.addAll(List.of("-cp", home.resolve("lib") + "/*"));
    command.add("org.apache.cassandra.tools.BulkLoader");
    command.addAll(List.of("-d", contact.host() + ":" + contact.address().getPort()));
    command.add(table.toString());
    Programs.run("sstableloader", command, home.resolve("sstableloader.log"));
  }
}
