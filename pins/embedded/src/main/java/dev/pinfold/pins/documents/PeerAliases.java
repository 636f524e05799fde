package dev.pinfold.pins.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.value.ValueReader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Maps peers to the short aliases that format 5 stores instead of their names.
///
/// An alias is `|` followed by a number in base 36. Numbers are consecutive and never reused. Each
/// alias is the id of a document with the peer's name, which is committed before the first use of
/// the alias. A name is valid wherever an alias is, so documents of format 4 stay readable.
///
/// Thread-safe.
final class PeerAliases {
  static final String COLLECTION = "peer-aliases";

  /// Further peers are stored by name.
  private static final int PEERS_MAX = 20_000;

  private final Database database;
  private final Map<String, String> aliases = new ConcurrentHashMap<>();
  private final Map<String, String> peers = new ConcurrentHashMap<>();

  PeerAliases(Database database) {
    this.database = database;
  }

  static boolean isAlias(String stored) {
    return !stored.isEmpty() && stored.charAt(0) == PinDocument.SEPARATOR;
  }

  /// Returns the string to write for a peer. A new alias is committed in a separate transaction,
  /// whose lock no caller holds.
  String assign(String peer) {
    if (!aliases.containsKey(peer)) {
      load();
    }
    while (!aliases.containsKey(peer) && aliases.size() < PEERS_MAX) {
      String next = next();
      database.transact(
          database.access().writes(COLLECTION, next),
          transaction ->
              transaction.read(COLLECTION, next) == null
                  && !aliases.containsKey(peer)
                  && transaction.put(
                      COLLECTION, next, out -> out.beginObject().name("peer").string(peer).end()));
      load();
    }
    return aliases.getOrDefault(peer, peer);
  }

  /// Returns the alias of a peer, or its name if it has none. The result is valid for every read
  /// view that was opened before the call.
  String find(String peer) {
    if (!aliases.containsKey(peer)) {
      load();
    }
    return aliases.getOrDefault(peer, peer);
  }

  /// Returns the name of a peer, followed by its alias if it has one.
  List<String> forms(String peer) {
    String stored = find(peer);
    return stored.equals(peer) ? List.of(peer) : List.of(peer, stored);
  }

  /// Returns the peer for a stored alias or name.
  String peer(String stored) {
    if (!isAlias(stored)) {
      return stored;
    }
    String peer = peers.get(stored);
    if (peer == null) {
      load();
      peer = peers.get(stored);
    }
    if (peer == null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CORRUPT,
                  ErrorCodes.STORAGE_CORRUPT,
                  "the pin store refers to an unknown peer alias")
              .with("alias", stored));
    }
    return peer;
  }

  private synchronized String next() {
    return PinDocument.SEPARATOR + Integer.toString(peers.size(), Character.MAX_RADIX);
  }

  /// Reads the aliases that were committed since the last call.
  private synchronized void load() {
    while (database.collectionNumber(COLLECTION) >= 0) {
      String alias = next();
      ValueReader document = database.collection(COLLECTION).read(alias);
      if (document == null) {
        return;
      }
      ValueReader field = document.children();
      field.next();
      String peer = field.string();
      peers.put(alias, peer);
      aliases.put(peer, alias);
    }
  }
}
