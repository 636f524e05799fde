package dev.pinfold.verify.explore;

import java.util.Arrays;

/// A mutable model state. For each transaction, it holds the place, queue position, wound flag, age
/// and lost locks.
public final class State {

  /// The place of each transaction's program.
  public final int[] place;

  /// Each transaction's queue position, starting from 1; 0 if it is not waiting.
  public final int[] position;

  public final boolean[] wounded;

  /// How many transactions are older.
  public final int[] age;

  /// The shards whose tables were lost while it had locks in them, as bits.
  public final int[] lost;

  /// The number of leader changes that may still happen.
  public int leaderChanges;

  public State(int transactions) {
    this.place = new int[transactions];
    this.position = new int[transactions];
    this.wounded = new boolean[transactions];
    this.age = new int[transactions];
    this.lost = new int[transactions];
    for (int i = 0; i < transactions; i++) {
      age[i] = i;
    }
  }

  /// Copies another state into this one.
  public void become(State other) {
    System.arraycopy(other.place, 0, place, 0, place.length);
    System.arraycopy(other.position, 0, position, 0, place.length);
    System.arraycopy(other.wounded, 0, wounded, 0, place.length);
    System.arraycopy(other.age, 0, age, 0, place.length);
    System.arraycopy(other.lost, 0, lost, 0, place.length);
    leaderChanges = other.leaderChanges;
  }

  /// Makes a transaction the youngest.
  void renew(int transaction) {
    for (int i = 0; i < age.length; i++) {
      if (age[i] > age[transaction]) {
        age[i]--;
      }
    }
    age[transaction] = age.length - 1;
  }

  @Override
  public String toString() {
    return "places "
        + Arrays.toString(place)
        + " positions "
        + Arrays.toString(position)
        + " wounded "
        + Arrays.toString(wounded)
        + " ages "
        + Arrays.toString(age);
  }
}
