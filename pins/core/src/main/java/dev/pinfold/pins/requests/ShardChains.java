package dev.pinfold.pins.requests;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Works out which shard pins belong to which content, without reading any block.
///
/// IPFS Cluster names a shard `NAME-shard-N` and lets it refer to its predecessor, but only a block
/// on the daemons lists all shards. This class follows each chain from its last shard, and
/// identifies it by computing the CID of [that block][ClusterDag].
///
/// Not thread-safe.
public final class ShardChains {

  /// The substring that every shard's name contains.
  public static final String INFIX = "-shard-";

  private static final Pattern NAME =
      Pattern.compile("(.*" + INFIX + ")(\\d{1,9})", Pattern.DOTALL);

  /// A shard pin, without its metadata.
  private record Shard(Cid cid, String name, @Nullable Cid previous) {}

  private final Map<Cid, Shard> byCid = new HashMap<>();
  private final Map<String, List<Shard>> byName = new HashMap<>();

  public void add(PinRequest request) {
    Shard shard = new Shard(request.cid(), request.spec().name(), request.spec().reference());
    byCid.put(shard.cid(), shard);
    byName.computeIfAbsent(shard.name(), _ -> new ArrayList<>()).add(shard);
  }

  /// Returns the shards of those cluster DAGs that could be identified, by DAG. Shards that other
  /// content needs too are omitted.
  public Map<Cid, List<Cid>> exclusiveTo(Set<Cid> dags) {
    Set<Cid> last = new HashSet<>(byCid.keySet());
    byCid.values().forEach(shard -> last.remove(shard.previous()));
    Map<Cid, List<Cid>> found = new HashMap<>();
    Set<Cid> members = new HashSet<>();
    for (Cid end : last) {
      List<Cid> chain = chain(end);
      Cid dag = ClusterDag.of(chain);
      if (dags.contains(dag)) {
        found.put(dag, chain);
        members.addAll(chain);
      }
    }
    last.removeAll(members);
    last.forEach(end -> chain(end).forEach(members::remove));
    found.replaceAll((_, chain) -> chain.stream().filter(members::contains).toList());
    return found;
  }

  /// Returns the shards up to `end`, in order. A shard that two uploads share has the name and the
  /// reference of the later upload, so a unique name takes precedence over a reference.
  private List<Cid> chain(Cid end) {
    Shard shard = byCid.get(end);
    Matcher name = NAME.matcher(shard == null ? "" : shard.name());
    boolean isNumbered = name.matches();
    int position = isNumbered ? Integer.parseInt(name.group(2)) : 0;
    LinkedHashSet<Cid> chain = new LinkedHashSet<>();
    while (shard != null && chain.add(shard.cid())) {
      List<Shard> named =
          isNumbered ? byName.getOrDefault(name.group(1) + --position, List.of()) : List.of();
      shard = named.size() == 1 ? named.getFirst() : byCid.get(shard.previous());
    }
    return List.copyOf(chain.reversed());
  }
}
