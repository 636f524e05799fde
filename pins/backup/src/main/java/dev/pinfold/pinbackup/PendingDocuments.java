package dev.pinfold.pinbackup;

import dev.pinfold.backup.Moment;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.AsText;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The record `server/restore-documents`. It names the restore point of the sharded documents that
/// belong to a restored pin store, until the new shards have them.
///
/// @param branch the timeline, which is the id of the lost cluster
/// @param request the value of `--at` as the operator typed it, or empty
/// @param created when the pins were restored
public record PendingDocuments(
    @AsText Instant time, String branch, String request, @AsText Instant created) {
  private static final String ID = "restore-documents";
  private static final RecordTable<PendingDocuments> TABLE =
      RecordTable.of(RecordKind.SERVER, PendingDocuments.class);

  public static @Nullable PendingDocuments read(Registry registry) {
    return TABLE.get(registry, ID);
  }

  public void write(Registry registry) {
    TABLE.put(registry, ID, this);
  }

  public static void remove(Registry registry) {
    TABLE.remove(registry, ID);
  }

  public Moment moment() {
    return Moment.at(time).in(branch);
  }
}
