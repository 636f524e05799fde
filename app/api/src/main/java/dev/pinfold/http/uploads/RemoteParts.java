package dev.pinfold.http.uploads;

/// Fetches the file of an upload from the other members of a replicated cluster.
public interface RemoteParts {

  enum Result {
    COPIED,
    /// Every member has responded, and none has the file.
    ABSENT,
    /// A server that may have the file cannot be reached. Some bytes may have been received.
    UNREACHABLE
  }

  Result fetch(String name, PartDirectory.Receiver receiver);
}
