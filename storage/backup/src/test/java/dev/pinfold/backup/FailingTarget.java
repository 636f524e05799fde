package dev.pinfold.backup;

import dev.pinfold.backup.targets.Target;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;

/// A real target whose calls fail when a test says so: before their effect, or behind it.
final class FailingTarget implements Target {

  interface Hook {
    /// Receives each call, such as `put journal/…`.
    void at(String call) throws IOException;
  }

  volatile Hook before = _ -> {};
  volatile Hook after = _ -> {};

  /// As stores do that know no conditions.
  volatile boolean overwrites;

  private final Target real;

  FailingTarget(Target real) {
    this.real = real;
  }

  static Hook failing(Predicate<String> which) {
    return call -> {
      if (which.test(call)) {
        throw new IOException("failed: " + call);
      }
    };
  }

  void mend() {
    before = _ -> {};
    after = _ -> {};
  }

  @Override
  public void put(String name, byte[] bytes) throws IOException {
    before.at("put " + name);
    real.put(name, bytes);
    after.at("put " + name);
  }

  @Override
  public boolean putIfAbsent(String name, byte[] bytes) throws IOException {
    before.at("put " + name);
    boolean stored = real.putIfAbsent(name, bytes) || overwrites;
    after.at("put " + name);
    return stored;
  }

  @Override
  public byte[] get(String name) throws IOException {
    before.at("get " + name);
    return real.get(name);
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    before.at("list " + folder);
    return real.list(folder);
  }

  @Override
  public void delete(List<String> names) throws IOException {
    for (String name : names) {
      before.at("delete " + name);
      real.delete(List.of(name));
    }
  }

  @Override
  public String location() {
    return real.location();
  }

  @Override
  public void close() {
    real.close();
  }
}
