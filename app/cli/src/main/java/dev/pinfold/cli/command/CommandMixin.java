package dev.pinfold.cli.command;

import static java.util.Objects.requireNonNull;

import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The base of the mixins that need the running command.
public abstract class CommandMixin {

  /// Set if picocli has parsed the arguments.
  @Spec(Spec.Target.MIXEE)
  @Nullable CommandSpec spec;

  /// Set if [LeanCommand] has parsed the arguments.
  @Nullable Invocation lean;

  protected final Invocation invocation() {
    return lean == null ? new PicocliInvocation(requireNonNull(spec)) : lean;
  }

  private record PicocliInvocation(CommandSpec spec) implements Invocation {

    @Override
    public RootCommand root() {
      return (RootCommand) spec.root().userObject();
    }

    @Override
    public PrintWriter out() {
      return spec.commandLine().getOut();
    }

    @Override
    public PrintWriter err() {
      return spec.commandLine().getErr();
    }

    @Override
    public boolean isGiven(String option) {
      return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    @Override
    public ParameterException usage(String message) {
      return new ParameterException(spec.commandLine(), message);
    }
  }
}
