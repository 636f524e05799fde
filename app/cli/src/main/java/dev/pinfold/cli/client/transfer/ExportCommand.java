package dev.pinfold.cli.client.transfer;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.OutputFile;
import dev.pinfold.cli.command.Progress;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold export`.
@Command(
    name = "export",
    description =
        "Exports a consistent snapshot of all pins. The format is that of"
            + " \"ipfs-cluster-service state export\"; with --all, the complete server state is"
            + " exported.",
    footer = {
      "",
      "Examples:",
      "  pinfold export state.json",
      "  pinfold export state.json.gz",
      "  pinfold export --all backup.json.gz     for \"pinfold restore\"",
      "The server keeps running during the export. FILE is created only if the export"
          + " completes."
    })
public final class ExportCommand extends ClientCommand {

  /// The prefix of the last line of a complete state export.
  private static final String END = "{\"end\":";

  @Option(
      names = "--all",
      description =
          "Export the complete state for \"pinfold restore\", including owners, requests,"
              + " placements and token hashes.")
  boolean all;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "The output file (default: standard output).")
  @Nullable Path file;

  @Override
  protected ExitCode run() throws IOException {
    Output output = common.output();
    Path target = file;
    long lines = 0;
    String last = "";
    try (InputStream in = server.admin().open("GET", all ? "/v1/state" : "/v1/export", null);
        BufferedReader reader =
            new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8), 1 << 16);
        OutputFile out = target == null ? null : OutputFile.replacing(target);
        Progress progress = output.progress(all ? "lines" : "pins", 0)) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        if (out == null) {
          output.line(line);
        } else {
          out.line(line);
        }
        last = line;
        lines++;
        progress.at(lines);
      }
      if (all && !last.startsWith(END)) {
        throw new EOFException("the last line is missing");
      }
      if (out != null) {
        out.commit();
      }
    } catch (IOException e) {
      throw cutOff(e);
    }
    output.note(String.format(all ? "%,d lines exported" : "%,d pins exported", lines));
    return ExitCode.DONE;
  }

  private static ProblemException cutOff(IOException e) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.EXPORT_CUT_OFF,
            "the export is incomplete: the server ended the response early; run the command again"),
        e);
  }
}
