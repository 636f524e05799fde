package dev.pinfold.cli.client;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/// The base class of commands that call a server. It declares the connection and output options.
public abstract class ClientCommand implements Callable<Integer> {

  @Mixin protected CommonOptions common = new CommonOptions();
  @Mixin protected ServerOptions server = new ServerOptions();

  /// Runs the command. A `ProblemException` is printed as an error, with the exit code of its kind.
  protected abstract ExitCode run() throws IOException, InterruptedException;

  @Override
  public final Integer call() throws IOException, InterruptedException {
    return run().number();
  }
}
