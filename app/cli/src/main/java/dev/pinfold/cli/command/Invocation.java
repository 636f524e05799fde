package dev.pinfold.cli.command;

import java.io.PrintWriter;
import picocli.CommandLine.ParameterException;

/// The running command, whether picocli or [LeanCommand] has parsed its arguments.
public interface Invocation {

  RootCommand root();

  PrintWriter out();

  PrintWriter err();

  /// Returns whether the arguments contain an option, under any of its names.
  boolean isGiven(String option);

  /// Creates a usage error for arguments that parse but are invalid, alone or in combination.
  ParameterException usage(String message);
}
