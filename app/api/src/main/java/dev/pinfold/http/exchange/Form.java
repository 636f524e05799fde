package dev.pinfold.http.exchange;

/// The supported formats of pin lists.
public enum Form {
  CLUSTER("IPFS Cluster"),
  CLUSTER_TEXT("ipfs-cluster-ctl pin ls, text"),
  IPFS("ipfs pin ls"),
  REMOTE("ipfs pin remote ls"),
  ADDED("ipfs add"),
  PINNING_SERVICE("Pinning Service API"),
  PINATA("Pinata"),
  STORACHA("Storacha and web3.storage"),
  TABLE("table"),
  NAMED_CIDS("list of CIDs and names"),
  CIDS("list of CIDs");

  private final String words;

  Form(String words) {
    this.words = words;
  }

  /// Returns whether the format lists the peers of each pin.
  public boolean knowsPeers() {
    return this == CLUSTER || this == CLUSTER_TEXT;
  }

  /// Returns the display name.
  public String words() {
    return words;
  }
}
