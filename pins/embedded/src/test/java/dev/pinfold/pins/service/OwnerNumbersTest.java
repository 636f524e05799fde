package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.service.OwnerNumbers.Finding;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the repair of owner numbers after a backup was loaded over a newly started server.
class OwnerNumbersTest {

  @TempDir Path directory;
  private Stage stage;

  @BeforeEach
  void open() {
    stage = new Stage(directory);
    stage.owners.create("alice", Quota.UNLIMITED);
    stage.owners.create("bob", Quota.UNLIMITED);
  }

  @AfterEach
  void close() {
    stage.close();
  }

  private List<String> check(boolean repair) {
    List<Finding> found = new ArrayList<>();
    new OwnerNumbers(stage.registry, repair, found::add).check();
    return found.stream().map(one -> one.code() + (one.mended() ? " mended" : "")).toList();
  }

  private static byte[] json(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void ownersWithNumbersOfTheirOwnAreFine() {
    assertEquals(List.of(), check(false));
  }

  @Test
  void theNextOwnerGetsANumberThatNobodyHas() {
    stage.registry.put("owner-numbers", "next", json("{\"number\":1}"));
    assertEquals(List.of("owner_number_given_again"), check(false));
    assertEquals(List.of("owner_number_given_again mended"), check(true));
    assertEquals(List.of(), check(false));
    int last = stage.owners.require("bob").number();
    assertEquals(last + 1, stage.owners.create("carol", Quota.UNLIMITED).number());
  }

  @Test
  void twoOwnersWithOneNumberAreTold() {
    Registry registry = stage.registry;
    registry.put("owners", "bob", Objects.requireNonNull(registry.get("owners", "alice")));
    assertEquals(List.of("owner_number_shared"), check(true));
  }

  @Test
  void aNumberGetsItsNameBack() {
    int number = stage.owners.require("bob").number();
    stage.registry.remove("owner-numbers", Integer.toString(number));
    assertEquals(List.of("owner_number_unnamed mended"), check(true));
    assertEquals(List.of(), check(false));
  }

  @Test
  void restoresOfOneBackupAssignDifferentNumbers() {
    byte[] backedUp = stage.registry.get("owner-numbers", "next");
    List<Integer> before = stage.owners.numbers().boxed().toList();
    int lost = stage.owners.create("lost", Quota.UNLIMITED).number();
    for (String name : List.of("first", "second")) {
      stage.registry.put("owner-numbers", "next", backedUp);
      RestoreMark.set(stage.registry, stage.clock.instant());
      int number = stage.owners.create(name, Quota.UNLIMITED).number();
      stage.owners.create("after-" + name, Quota.UNLIMITED);
      assertNotEquals(lost, number);
      assertEquals(
          List.of(number, number + 1), stage.owners.numbers().skip(before.size()).boxed().toList());
      lost = number;
    }
  }
}
