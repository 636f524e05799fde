package dev.pinfold.backup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.HomeLayout;
import dev.pinfold.documents.HomeRegions;
import dev.pinfold.documents.IndexOptions;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.storage.SlotHash;
import dev.pinfold.documents.value.Path;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The metadata in a document backup: collections, indexes, counters and homes.
///
/// @param counters the counter values by name
/// @param homes null if the database has none
record Contents(
    List<Described> collections, Map<String, Long> counters, @Nullable HomeLayout homes) {
  private static final int FORMAT = 1;

  /// Adds the homes. Earlier releases reject it, because they would restore to any region.
  private static final int FORMAT_WITH_HOMES = 2;

  Contents(List<Described> collections, Map<String, Long> counters) {
    this(collections, counters, null);
  }

  /// A collection and its indexes.
  ///
  /// @param number the collection's number in the original database
  record Described(String name, int number, Map<IndexDefinition, IndexRule> indexes) {}

  static Contents of(Database database, ReadView view) {
    Map<String, Long> counters = new LinkedHashMap<>();
    List<Described> collections = describe(database);
    view.counters("", counters::put);
    view.counterArrays(
        "",
        (_, _) -> {
          throw new IllegalArgumentException(
              "a document backup cannot store counter arrays; use Archiver for this database");
        });
    // Listing the collections has refreshed the homes, so they include those of the view.
    return new Contents(collections, counters, homesOf(database));
  }

  static @Nullable HomeLayout homesOf(Database database) {
    return database instanceof HomeRegions regions ? regions.homeLayout() : null;
  }

  /// Returns a database's current collections.
  static List<Described> describe(Database database) {
    List<Described> collections = new ArrayList<>();
    for (String name : database.collections()) {
      Collection collection = database.collection(name);
      Map<IndexDefinition, IndexRule> indexes = new LinkedHashMap<>();
      collection.indexes().forEach(index -> indexes.put(index, collection.rule(index)));
      collections.add(new Described(name, database.collectionNumber(name), indexes));
    }
    return collections;
  }

  /// Returns the names of the collections, by number.
  Map<Integer, String> names() {
    return collections.stream().collect(Collectors.toMap(Described::number, Described::name));
  }

  /// Creates the homes, and the collections without their indexes.
  ///
  /// @return the new collection numbers, keyed by the original numbers
  Map<Integer, Integer> begin(Database into) {
    if (homes != null && into instanceof HomeRegions regions) {
      regions.adoptHomes(homes);
    }
    Map<Integer, Integer> numbers = new HashMap<>();
    for (Described each : collections) {
      into.collection(each.name()).copy(Map.of());
      numbers.put(each.number(), into.collectionNumber(each.name()));
    }
    return numbers;
  }

  /// Creates the missing indexes and sets the counters.
  void finish(Database into) {
    for (Described each : collections) {
      Collection collection = into.collection(each.name());
      each.indexes()
          .forEach(
              (index, rule) -> {
                if (collection.indexes().stream()
                    .noneMatch(own -> own.name().equals(index.name()))) {
                  collection.createIndex(
                      index.name(), index.paths(), new IndexOptions(index.sparse()), rule, _ -> {});
                }
              });
    }
    Map<String, Long> missing = new HashMap<>(counters);
    try (ReadView view = into.readView()) {
      view.counters("", (name, value) -> missing.merge(name, -value, Long::sum));
    }
    into.transact(
        transaction -> {
          missing.forEach(transaction::add);
          return true;
        });
  }

  byte[] bytes() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      write(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  void write(DataOutputStream out) throws IOException {
    out.writeInt(homes == null ? FORMAT : FORMAT_WITH_HOMES);
    out.writeInt(collections.size());
    for (Described each : collections) {
      out.writeUTF(each.name());
      out.writeInt(each.number());
      out.writeInt(each.indexes().size());
      for (Map.Entry<IndexDefinition, IndexRule> index : each.indexes().entrySet()) {
        Duration lifetime = index.getValue().lifetime();
        out.writeUTF(index.getKey().name());
        out.writeInt(index.getKey().paths().size());
        for (Path path : index.getKey().paths()) {
          out.writeUTF(path.toString());
        }
        out.writeBoolean(index.getKey().sparse());
        out.writeBoolean(index.getValue().unique());
        out.writeLong(lifetime == null ? -1 : lifetime.toMillis());
      }
    }
    out.writeInt(counters.size());
    for (Map.Entry<String, Long> counter : counters.entrySet()) {
      out.writeUTF(counter.getKey());
      out.writeLong(counter.getValue());
    }
    if (homes != null) {
      out.writeLong(homes.hash().k0());
      out.writeLong(homes.hash().k1());
      out.writeInt(homes.homes().size());
      for (HomeLayout.Entry home : homes.homes()) {
        out.writeUTF(home.name());
        out.writeUTF(home.region());
        out.writeInt(home.firstSlot());
      }
    }
  }

  private static HomeLayout readHomes(DataInputStream in) throws IOException {
    SlotHash hash = new SlotHash(in.readLong(), in.readLong(), true);
    List<HomeLayout.Entry> homes = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      homes.add(new HomeLayout.Entry(in.readUTF(), in.readUTF(), in.readInt()));
    }
    return new HomeLayout(hash, homes);
  }

  static ProblemException newer() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.INVALID,
            ErrorCodes.BACKUP_NEWER,
            "a newer version of Pinfold wrote this backup: upgrade Pinfold to read it"));
  }

  static Contents read(DataInputStream in) throws IOException {
    List<Described> collections = new ArrayList<>();
    Map<String, Long> counters = new LinkedHashMap<>();
    int format = in.readInt();
    if (format != FORMAT && format != FORMAT_WITH_HOMES) {
      throw newer();
    }
    for (int left = in.readInt(); left > 0; left--) {
      Described each = new Described(in.readUTF(), in.readInt(), new LinkedHashMap<>());
      for (int indexes = in.readInt(); indexes > 0; indexes--) {
        String name = in.readUTF();
        List<Path> paths = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
          paths.add(Path.parse(in.readUTF()));
        }
        IndexDefinition index = new IndexDefinition(0, name, paths, in.readBoolean());
        boolean unique = in.readBoolean();
        long lifetime = in.readLong();
        each.indexes()
            .put(index, new IndexRule(unique, lifetime < 0 ? null : Duration.ofMillis(lifetime)));
      }
      collections.add(each);
    }
    for (int left = in.readInt(); left > 0; left--) {
      counters.put(in.readUTF(), in.readLong());
    }
    return new Contents(collections, counters, format == FORMAT ? null : readHomes(in));
  }
}
