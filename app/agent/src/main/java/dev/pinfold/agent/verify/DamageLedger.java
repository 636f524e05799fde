package dev.pinfold.agent.verify;

import dev.pinfold.agent.protocol.ScrubState;
import dev.pinfold.content.blocks.BlockChecker.Damage;
import dev.pinfold.model.Cid;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The known damage on a daemon: replicas, and the blocks that other replicas may share with them.
/// The [Scrubber] stores it at the server, and loads it after a restart. Thread-safe.
public final class DamageLedger {

  /// The limits of the protocol on the lists of blocks and replicas.
  public static final int BLOCKS_MAX = 100;

  private static final int STORED_MAX = 1_000;
  private static final int STORED_CHARS_MAX = 200;

  private final Set<String> replicas = new LinkedHashSet<>();

  /// By raw CID, because daemons store blocks by hash. The most recently seen block is last.
  private final LinkedHashMap<Cid, Damage.Kind> blocks = new LinkedHashMap<>();

  /// Whether there may be damaged blocks beyond [#BLOCKS_MAX].
  private boolean overflowed;

  /// Counts the findings after which other replicas must be searched for the same blocks.
  private long findings;

  private long findingsSearched;
  private long repaired;

  /// Whether a replica may have become intact without its own repair.
  private boolean recovered;

  /// Adds the damage that earlier sessions found.
  synchronized void load(ScrubState stored) {
    replicas.addAll(stored.damaged());
    recovered = true;
    repaired += stored.repaired();
    stored.corrupt().forEach(block -> addBlock(Cid.parse(block), Damage.Kind.CORRUPT, true));
  }

  /// Returns whether the replica or one of the blocks was not known to be damaged.
  synchronized boolean add(String replica, List<Damage> found) {
    boolean known = found.isEmpty() || has(replica);
    long before = findings;
    for (Damage damage : found) {
      addBlock(damage.block(), damage.kind(), replicas.add(replica));
    }
    return !known || findings != before;
  }

  /// Adds a damaged block whose replicas have yet to be searched.
  synchronized void add(Damage damage) {
    addBlock(damage.block(), damage.kind(), false);
  }

  private void addBlock(Cid block, Damage.Kind kind, boolean newReplica) {
    // After an overflow, each retry of a repair would find forgotten blocks again.
    if (blocks.putLast(raw(block), kind) == null && (newReplica || !overflowed)) {
      findings++;
    }
    overflowed |= blocks.size() >= BLOCKS_MAX;
    if (blocks.size() > BLOCKS_MAX && !blocks.values().remove(Damage.Kind.MISSING)) {
      blocks.pollFirstEntry();
    }
  }

  public synchronized boolean has(String replica) {
    return replicas.contains(replica);
  }

  public synchronized void forget(String replica) {
    replicas.remove(replica);
  }

  /// Records that all blocks of a replica are intact. Returns whether it was damaged before.
  public synchronized boolean markIntact(String replica) {
    boolean damaged = replicas.remove(replica);
    repaired += damaged ? 1 : 0;
    return damaged;
  }

  public synchronized void forgetBlock(Cid block) {
    recovered |= blocks.remove(raw(block)) != null;
  }

  /// Returns the damaged replicas once after a restart, and whenever a block has recovered.
  synchronized List<String> takeDoubtful() {
    List<String> doubtful = recovered ? storedReplicas() : List.of();
    recovered = false;
    return doubtful;
  }

  /// Records that a block is missing. It cannot harm a new pin, which fetches it, so it is kept
  /// only while an existing replica may need it.
  synchronized void markMissing(Cid block) {
    if (replicas.isEmpty() && findings == findingsSearched) {
      forgetBlock(block);
    } else {
      blocks.replace(raw(block), Damage.Kind.MISSING);
    }
  }

  public synchronized boolean suspectsAnyBlock() {
    return overflowed || !blocks.isEmpty();
  }

  public synchronized boolean suspects(Cid block) {
    return overflowed || blocks.containsKey(raw(block));
  }

  /// Returns the value to pass to [#searched] after a search that starts now.
  synchronized long findings() {
    return findings;
  }

  /// Requires another search for the known damaged blocks.
  synchronized void searchAgain() {
    if (suspectsAnyBlock()) {
      findings++;
    }
  }

  synchronized boolean needsSearch() {
    return findings != findingsSearched && suspectsAnyBlock();
  }

  synchronized void searched(long findingsAtStart) {
    findingsSearched = findingsAtStart;
    if (findings == findingsSearched && blocks.isEmpty() && replicas.isEmpty()) {
      overflowed = false;
    }
  }

  synchronized long repaired() {
    return repaired;
  }

  synchronized List<Cid> blocks() {
    return List.copyOf(blocks.keySet());
  }

  /// Returns the damaged replicas for the server to store.
  synchronized List<String> storedReplicas() {
    return replicas.stream()
        .filter(cid -> cid.length() <= STORED_CHARS_MAX)
        .limit(STORED_MAX)
        .toList();
  }

  /// Returns the corrupt and unreadable blocks for the server to store.
  synchronized List<String> storedBlocks() {
    return blocks.entrySet().stream()
        .filter(block -> block.getValue() != Damage.Kind.MISSING)
        .map(block -> block.getKey().toString())
        .filter(cid -> cid.length() <= STORED_CHARS_MAX)
        .sorted()
        .toList();
  }

  private static Cid raw(Cid block) {
    return Cid.v1(Cid.RAW, block.multihash());
  }
}
