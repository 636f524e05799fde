package dev.pinfold.backup;

import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Finds and deletes the objects of [ExportParts] that neither an export nor the unfinished one
/// needs. It lists one part at a time.
final class PartPruning {
  private final Archive archive;
  private final SortedMap<String, Long> lists;
  private final int parts;

  /// Create it before reading which exports exist.
  PartPruning(Archive archive) {
    this.archive = archive;
    this.lists = archive.list(ExportParts.LISTS);
    lists.keySet().removeIf(name -> Names.numbers(name, 3).isEmpty());
    ExportJob.Plan plan = ExportJob.plan(archive);
    int listed =
        lists.keySet().stream()
            .mapToInt(name -> (int) Names.numbers(name, 3).orElseThrow()[2] + 1)
            .max()
            .orElse(0);
    this.parts = Math.max(listed, plan == null ? 0 : plan.parts());
  }

  /// Visits the unneeded objects, folder by folder.
  ///
  /// @param deleted the names of exports that do not count
  /// @param isHeld whether a part may be in progress, which ends the visit
  /// @param action receives an archive, and sizes by the names in it
  void forEach(
      Collection<String> deleted,
      BooleanSupplier isHeld,
      BiConsumer<Archive, SortedMap<String, Long>> action) {
    SortedMap<String, Long> unneeded = new TreeMap<>(lists);
    for (int part = 0; part < parts; part++) {
      // The order matters: a hold protects a chunk until a list has it, and the plan until an
      // export.
      Archive folder = ExportParts.folder(archive, part);
      SortedMap<String, Long> chunks = folder.list(Chunk.FOLDER);
      if (isHeld.getAsBoolean()) {
        return;
      }
      ExportJob.Plan plan = ExportJob.plan(archive);
      if (plan != null) {
        unneeded.remove(plan.name(part));
        keep(archive.intact(plan.name(part)), chunks);
      }
      for (Export export : Export.list(archive)) {
        if (!deleted.contains(export.name())) {
          String name = ExportParts.listName(export.began(), export.change(), part);
          unneeded.remove(name);
          keep(archive.get(name), chunks);
        }
      }
      chunks.keySet().removeIf(name -> !Chunk.isName(name));
      action.accept(folder, chunks);
    }
    action.accept(archive, unneeded);
  }

  private static void keep(byte @Nullable [] list, Map<String, Long> chunks) {
    if (list != null) {
      ExportParts.Finished.parse(list).chunks().forEach(chunk -> chunks.remove(chunk.name()));
    }
  }
}
