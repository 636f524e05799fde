package dev.pinfold.cli.command;

import java.io.InputStream;
import java.util.Map;

/// The top-level command, which gives subcommands access to the process's input, environment and
/// shutdown signal.
public interface RootCommand {

  /// Standard input.
  InputStream standardInput();

  /// The environment variables.
  Map<String, String> environment();

  /// The shutdown signal.
  Interruption interruption();
}
