package dev.pinfold.acceptance.backups;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The content backup on several servers, when the one that wrote it is lost with all hosts.
@Tag("backups")
class ContentFailoverTest {
  @TempDir Path directory;

  @Test
  void exportAndRestoreThroughFollowersSurviveALostLeader() throws Exception {
    String cluster =
        "--cluster=a=127.0.0.1:%s,b=127.0.0.1:%s,c=127.0.0.1:%s"
            .formatted(Ports.free(), Ports.free(), Ports.free());
    try (ContentSite site =
        new ContentSite("content-members", directory, "backup.content.to: cars")) {
      List<ServerProcess> members = new ArrayList<>();
      for (String name : List.of("a", "b", "c")) {
        members.add(
            site.serve(
                name,
                "--store=replicated",
                cluster,
                "--member=" + name,
                "--set=replicated.election-timeout=2s"));
      }
      Await.until(
          "all members vote",
          () -> members.getLast().admin().get("/v1/cluster").json(),
          status ->
              status.path("alerts").isEmpty() && status.path("state").asText().equals("follower"));
      ServerProcess follower = awaitRole(members, "follower");
      SampleContent content = new SampleContent(follower, site.addHost(follower));

      ServerProcess leader = awaitRole(members, "leader");
      new Backup(leader).loseMachine();
      members.remove(leader);
      awaitRole(members, "leader");
      replaceHosts(site, awaitRole(members, "follower"), content);
    }
  }

  @Test
  void exportAndRestoreOnAKeyspaceSurviveALostServer() throws Exception {
    String[] options = OnCql.options(0, "content_" + ProcessHandle.current().pid(), "--store=cql");
    try (ContentSite site = new ContentSite("content-cql", directory, "backup.content.to: cars")) {
      ServerProcess first = site.serve("a", options);
      ContentSite.awaitHealthy(first);
      ServerProcess second = site.serve("b", options);
      SampleContent content = new SampleContent(first, site.addHost(second));
      Await.until(
          "both servers report the same size",
          () ->
              List.of(
                  ContentSite.status(first).path("bytes").asLong(),
                  ContentSite.status(second).path("bytes").asLong()),
          sizes -> sizes.getFirst() > 0 && sizes.getFirst().equals(sizes.getLast()));

      new Backup(first).loseMachine();
      replaceHosts(site, second, content);
    }
  }

  private static void replaceHosts(ContentSite site, ServerProcess server, SampleContent content)
      throws Exception {
    site.destroyHosts();
    content.awaitBackedUp(server);
    IpfsHost host = site.addHost(server);
    content.awaitOn(host);
    SampleContent.awaitNewPinBackedUp(server, host);
    ContentSite.awaitHealthy(server);
  }

  private static ServerProcess awaitRole(List<ServerProcess> members, String role)
      throws Exception {
    return Await.until(
            "a member is " + role, () -> withRole(members, role), found -> !found.isEmpty())
        .getFirst();
  }

  private static List<ServerProcess> withRole(List<ServerProcess> members, String role)
      throws Exception {
    List<ServerProcess> found = new ArrayList<>();
    for (ServerProcess member : members) {
      if (member.admin().get("/v1/cluster").json().path("state").asText().equals(role)) {
        found.add(member);
      }
    }
    return found;
  }
}
