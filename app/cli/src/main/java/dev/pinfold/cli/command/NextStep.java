package dev.pinfold.cli.command;

import dev.pinfold.base.ErrorCodes;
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
      case ErrorCodes.DATABASE_NOT_FOUND ->
          "set the directory with --db or PINFOLD_DB; put and import create a new database";
      case ErrorCodes.DIRECTORY_IN_USE ->
          "only one process can open a database at a time: stop the other process"
              + (options.contains("--db") ? ", or wait for it with --wait 60" : "");
      case ErrorCodes.DIRECTORY_UNWRITABLE ->
          "choose another directory"
              + (options.contains("--db")
                  ? " with --db"
                  : options.contains("--data") ? " with --data" : "")
              + ", or grant write permission";
      case ErrorCodes.CANNOT_LISTEN ->
          "find the process that uses the port with ss -ltnp, or change "
              + problem.details().get("listener")
              + ".listen";
      case ErrorCodes.FORMAT_NEWER -> "use the Pinfold version that wrote the data, or a newer one";
      case ErrorCodes.COLLECTION_NOT_FOUND -> "list collections with pinfold db collections";
      case ErrorCodes.DOCUMENT_NOT_FOUND -> "list documents with pinfold db find COLLECTION";
      case ErrorCodes.DOCUMENT_EXISTS -> "omit --new to replace the document";
      case ErrorCodes.PATH_NOT_FOUND, ErrorCodes.ELEMENT_NOT_FOUND, ErrorCodes.PATH_CONFLICT ->
          "print the document with pinfold db get COLLECTION ID";
      case ErrorCodes.INDEX_NOT_FOUND -> "list indexes with pinfold db index ls COLLECTION";
      case ErrorCodes.INDEX_EXISTS ->
          "drop the existing index with pinfold db index drop COLLECTION NAME";
      case ErrorCodes.FILE_NOT_FOUND, ErrorCodes.FILE_DENIED ->
          "check the file name and its permissions";
      case ErrorCodes.INVALID_PATH ->
          "write paths as meta.size, tags[0], tags[#7] or \"a.b\".c, in single quotes in a shell";
      case ErrorCodes.INVALID_JSON, ErrorCodes.DUPLICATE_NAME ->
          "put JSON names and strings in double quotes, and the whole value in single quotes in"
              + " a shell: '{\"size\": 3}'";
      case ErrorCodes.INVALID_FILTER ->
          "write a filter such as '{\"size\": {\"$gt\": 4}}'; see pinfold db find --help";
      case ErrorCodes.INVALID_SORT -> "write a sort order such as '{\"size\": -1}'";
      case ErrorCodes.INVALID_PROJECTION ->
          "write a projection such as '{\"name\": 1, \"meta.size\": 1}'";
      case ErrorCodes.INVALID_PAGE_TOKEN, ErrorCodes.STALE_PAGE_TOKEN ->
          "start again without --page; a page token is valid only for its filter and sort order";
      case ErrorCodes.INVALID_GZIP ->
          "fetch the file again, or recover the readable part: zcat FILE > PART";
      case ErrorCodes.JOIN_NO_INDEX, ErrorCodes.JOIN_TOO_LARGE ->
          "index the join path of the right collection: pinfold db index create RIGHT NAME PATH";
      case ErrorCodes.CHECKPOINT_EXISTS -> "choose a directory that does not exist yet";
      case ErrorCodes.CHANGES_GONE -> goneChanges(problem);
      case ErrorCodes.STORE_DENIED ->
          "see docs/operations/cql.md for the permissions that the database user needs";
      case ErrorCodes.STORE_PINS_MISPLACED ->
          "see docs/operations/cql-backups.md for how to restore a cluster backup";
      case ErrorCodes.LOCK_TIMEOUT, ErrorCodes.TRANSACTION_RESTARTED -> "run the command again";
      case ErrorCodes.DISK_FULL, ErrorCodes.OUTPUT_FAILED ->
          "free some disk space, then run the command again";
      case ErrorCodes.LOG_DAMAGED ->
          "restore a newer copy, or discard the lost commits with pinfold db recover --db "
              + problem.details().get("directory");
      case ErrorCodes.STORAGE_CORRUPT,
          ErrorCodes.CATALOG_CORRUPT,
          ErrorCodes.COUNTS_CORRUPT,
          ErrorCodes.RECORD_MISSING ->
          "restore from a backup, checkpoint, snapshot or export; pinfold db check lists the"
              + " damage";
      case ErrorCodes.ZFS_POOL_FULL, ErrorCodes.ZFS_INSUFFICIENT_SPACE ->
          "show snapshot space usage with pinfold zfs space, and free space with pinfold zfs"
              + " prune";
      case ErrorCodes.ZFS_BUSY ->
          "stop the processes that use the dataset (fuser -vm MOUNTPOINT), or run zfs unmount"
              + " DATASET";
      case ErrorCodes.ZFS_NOT_FOUND ->
          "run pinfold zfs plan to see which configured datasets are missing, or zfs list to"
              + " see which exist";
      case ErrorCodes.ZFS_PERMISSION_DENIED ->
          "run the command as root; pinfold zfs apply delegates the permissions that the server"
              + " needs";
      case ErrorCodes.ZFS_KEY_UNAVAILABLE ->
          "check the keys with pinfold zfs key status, and load one with pinfold zfs key load"
              + " SHARD";
      case ErrorCodes.ZFS_DATASET_CORRUPTED, ErrorCodes.ZFS_CHECKSUM_MISMATCH ->
          "list the affected files with zpool status -v, and the repair options with pinfold"
              + " zfs heal";
      case ErrorCodes.ZFS_POOL_SUSPENDED ->
          "reconnect the pool's devices, then run pinfold zfs heal --yes";
      case ErrorCodes.ZFS_TOOL_MISSING ->
          "install OpenZFS 2.1 or newer (on Debian: zfsutils-linux) and check that this user"
              + " can run it";
      case ErrorCodes.BACKUP_MISSING ->
          "list the recovery windows with pinfold backup ls, then run pinfold restore --to TIME";
      case ErrorCodes.BACKUP_INCOMPLETE, ErrorCodes.BACKUP_DAMAGED ->
          "replace the object from a copy of the backup if you have one; otherwise restore the"
              + " last point before it with --to, which omits all later changes";
      case ErrorCodes.SHARDS_NOT_EMPTY ->
          "use an empty cluster; --again would merge into this one and overwrite documents with"
              + " the same ids";
      case ErrorCodes.BACKUP_KEY ->
          "set the encryption key with backup.key-file or backup.key-command";
      case ErrorCodes.PLAN_STALE -> "review the current output of pinfold zfs plan, then apply it";
      case ErrorCodes.INTERNAL ->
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
