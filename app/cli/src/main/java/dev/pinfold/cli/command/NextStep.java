package dev.pinfold.cli.command;

import dev.pinfold.base.Problem;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Maps error codes to hints that tell the user what to do next.
public final class NextStep {

  /// The problem detail in which a command supplies its own hint.
  public static final String DETAIL = "next";

  private NextStep() {}

  /// Returns the hint, or null if the message needs none.
  ///
  /// @param options the options of the failed command
  static @Nullable String of(Problem problem, Set<String> options) {
    Object known = problem.details().get(DETAIL);
    if (known != null) {
      return known.toString();
    }
    return switch (problem.code()) {
      case "database_not_found" ->
          "set the directory with --db or PINFOLD_DB; put and import create a new database";
      case "directory_in_use" ->
          "only one process can open a database at a time: stop the other process"
              + (options.contains("--db") ? ", or wait for it with --wait 60" : "");
      case "directory_unwritable" ->
          "choose another directory"
              + (options.contains("--db")
                  ? " with --db"
                  : options.contains("--data") ? " with --data" : "")
              + ", or grant write permission";
      case "cannot_listen" ->
          "find the process that uses the port with ss -ltnp, or change "
              + problem.details().get("listener")
              + ".listen";
      case "format_newer" -> "use the Pinfold version that wrote the data, or a newer one";
      case "collection_not_found" -> "list collections with pinfold db collections";
      case "document_not_found" -> "list documents with pinfold db find COLLECTION";
      case "document_exists" -> "omit --new to replace the document";
      case "path_not_found", "element_not_found", "path_conflict" ->
          "print the document with pinfold db get COLLECTION ID";
      case "index_not_found" -> "list indexes with pinfold db index ls COLLECTION";
      case "index_exists" -> "drop the existing index with pinfold db index drop COLLECTION NAME";
      case "file_not_found", "file_denied" -> "check the file name and its permissions";
      case "invalid_path" ->
          "write paths as meta.size, tags[0], tags[#7] or \"a.b\".c, in single quotes in a shell";
      case "invalid_json", "duplicate_name" ->
          "put JSON names and strings in double quotes, and the whole value in single quotes in"
              + " a shell: '{\"size\": 3}'";
      case "invalid_filter" ->
          "write a filter such as '{\"size\": {\"$gt\": 4}}'; see pinfold db find --help";
      case "invalid_sort" -> "write a sort order such as '{\"size\": -1}'";
      case "invalid_projection" -> "write a projection such as '{\"name\": 1, \"meta.size\": 1}'";
      case "invalid_page_token", "stale_page_token" ->
          "start again without --page; a page token is valid only for its filter and sort order";
      case "invalid_gzip" -> "fetch the file again, or recover the readable part: zcat FILE > PART";
      case "join_no_index", "join_too_large" ->
          "index the join path of the right collection: pinfold db index create RIGHT NAME PATH";
      case "checkpoint_exists" -> "choose a directory that does not exist yet";
      case "changes_gone" -> goneChanges(problem);
      case "store_denied" ->
          "see docs/operations/cql.md for the permissions that the database user needs";
      case "store_pins_misplaced" ->
          "see docs/operations/cql-backups.md for how to restore a cluster backup";
      case "lock_timeout", "transaction_restarted" -> "run the command again";
      case "disk_full", "output_failed" -> "free some disk space, then run the command again";
      case "log_damaged" ->
          "restore a newer copy, or discard the lost commits with pinfold db recover --db "
              + problem.details().get("directory");
      case "storage_corrupt", "catalog_corrupt", "counts_corrupt", "record_missing" ->
          "restore from a backup, checkpoint, snapshot or export; pinfold db check lists the"
              + " damage";
      case "zfs_pool_full", "zfs_insufficient_space" ->
          "show snapshot space usage with pinfold zfs space, and free space with pinfold zfs"
              + " prune";
      case "zfs_busy" ->
          "stop the processes that use the dataset (fuser -vm MOUNTPOINT), or run zfs unmount"
              + " DATASET";
      case "zfs_not_found" ->
          "run pinfold zfs plan to see which configured datasets are missing, or zfs list to"
              + " see which exist";
      case "zfs_permission_denied" ->
          "run the command as root; pinfold zfs apply delegates the permissions that the server"
              + " needs";
      case "zfs_key_unavailable" ->
          "check the keys with pinfold zfs key status, and load one with pinfold zfs key load"
              + " SHARD";
      case "zfs_dataset_corrupted", "zfs_checksum_mismatch" ->
          "list the affected files with zpool status -v, and the repair options with pinfold"
              + " zfs heal";
      case "zfs_pool_suspended" -> "reconnect the pool's devices, then run pinfold zfs heal --yes";
      case "zfs_tool_missing" ->
          "install OpenZFS 2.1 or newer (on Debian: zfsutils-linux) and check that this user"
              + " can run it";
      case "backup_missing" ->
          "list the recovery windows with pinfold backup ls, then run pinfold restore --to TIME";
      case "backup_incomplete", "backup_damaged" ->
          "replace the object from a copy of the backup if you have one; otherwise restore the"
              + " last point before it with --to, which omits all later changes";
      case "shards_not_empty" ->
          "use an empty cluster; --again would merge into this one and overwrite documents with"
              + " the same ids";
      case "backup_key" -> "set the encryption key with backup.key-file or backup.key-command";
      case "plan_stale" -> "review the current output of pinfold zfs plan, then apply it";
      case "internal" ->
          "run the command again with --debug and include the output in a bug report";
      default -> null;
    };
  }

  private static @Nullable String goneChanges(Problem problem) {
    return problem.details().get("first") instanceof Long first
        ? "re-read all documents, then resume the changes with --after " + (first - 1)
        : null;
  }
}
