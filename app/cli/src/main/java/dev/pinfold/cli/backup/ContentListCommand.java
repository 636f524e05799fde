package dev.pinfold.cli.backup;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold backup content ls`.
@Command(
    name = "ls",
    description = "Lists the CIDs in the content backup, without a server.",
    footer = {
      "",
      "Examples:",
      "  pinfold backup content ls --from /mnt/backup/content",
      "  pinfold backup content ls --config pinfold.yaml --mode recursive",
      "The list includes unpinned content that is still kept, and may repeat a CID."
    })
final class ContentListCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ContentOptions content = new ContentOptions();

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = "List only recursive or only direct pins.")
  @Nullable String mode;

  @Override
  public Integer call() {
    if (mode != null && !PinMode.of(mode).word().equals(mode)) {
      throw common.usage("--mode must be recursive or direct");
    }
    content.read(common, archive -> archive.forEachPin(this::print));
    return ExitCode.DONE.number();
  }

  private void print(Cid cid, PinMode stored) {
    if (mode == null || mode.equals(stored.word())) {
      String text = cid.toString();
      common.output().thing(Json.object("cid", text, "mode", stored.word()), text, text);
    }
  }
}
