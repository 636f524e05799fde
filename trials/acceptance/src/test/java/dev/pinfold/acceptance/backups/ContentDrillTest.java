package dev.pinfold.acceptance.backups;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Guide;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.ObjectStore;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Ports;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Destroys a whole site, and recovers its content with the commands of the manual.
@Tag("backups")
class ContentDrillTest {
  @TempDir Path directory;

  @Test
  void restoreFromAnEncryptedBucketAfterLosingEverythingServesEveryByte() throws Exception {
    URI gateway = URI.create("http://127.0.0.1:" + Ports.free());
    try (ObjectStore bucket = new ObjectStore(directory.resolve("minio"));
        ContentSite site =
            new ContentSite(
                "content-drill",
                directory,
                "backup.to: s3://pins/site",
                "backup.content.to: s3://pins/site",
                "backup.key-file: backup.key",
                "backup.lease: 3s",
                "backup.s3.endpoint: " + bucket.endpoint(),
                "backup.s3.credentials-file: " + bucket.credentials(),
                "replication: {min: 2, max: 2}",
                "gateway.listen: " + gateway.getAuthority())) {
      ServerProcess server = site.serve("data");
      List<IpfsHost> lost = List.of(site.addHost(server), site.addHost(server));
      SampleContent content = new SampleContent(server, lost.getFirst());
      Pinset.of(server).awaitSettled();
      new Backup(server).awaitComplete();
      new Backup(server).loseMachine();
      site.destroyHosts();

      site.shell(server, ContentSite.guide("Decrypt").next("decrypt")).orFail();
      restoreWithKubo(site, content);

      Guide guide = ContentSite.guide("Recover a lost site");
      site.shell(server, guide.next("pinfold restore")).orFail();
      server.restart();
      site.shell(server, guide.next("--to new-hosts.token")).orFail();
      IpfsHost first = site.addHost(server, "new-hosts.token");
      IpfsHost second = site.addHost(server, "new-hosts.token");
      String unavailable = guide.next("--health unavailable");
      Await.until(
          "no pin is unavailable",
          () -> site.shell(server, unavailable).orFail().output(),
          String::isBlank);
      content.awaitServed(gateway);
      String remove = guide.next("OLD_PEER");
      for (IpfsHost host : lost) {
        site.shell(server, remove.replace("OLD_PEER", host.id())).orFail();
      }
      site.shell(server, guide.next("release-unpins")).orFail();
      guide.assertFinished();

      content.awaitOn(first);
      content.awaitOn(second);
      SampleContent.awaitNewPinBackedUp(server, first);
      ContentSite.awaitHealthy(server);
    }
  }

  @Test
  void restoreWithoutABackupOfThePinsWorksWithKuboAloneAndWithAnEmptyServer() throws Exception {
    try (ContentSite site =
        new ContentSite(
            "content-only", directory, "backup.content.to: cars", "backup.content.keep: 1s")) {
      ServerProcess server = site.serve("data");
      SampleContent content = new SampleContent(server, site.addHost(server));
      new Backup(server).loseMachine();
      site.destroyHosts();

      restoreWithKubo(site, content);

      // The empty store wants nothing, and outlives the retention period before the import.
      server.restart();
      ContentSite.awaitAlert(server, "content_read_only");
      IpfsHost host = site.addHost(server);
      site.shell(server, "pinfold backup status").expect(1);
      Guide guide = ContentSite.guide("Recover without a backup of the pins");
      site.shell(server, guide.next("pinfold import")).orFail();
      content.awaitOn(host);
      site.shell(server, guide.next("take-over")).orFail();
      guide.assertFinished();

      SampleContent.awaitNewPinBackedUp(server, host);
      ContentSite.awaitHealthy(server);
      site.shell(server, "pinfold backup status").orFail();
    }
  }

  private static void restoreWithKubo(ContentSite site, SampleContent content) throws Exception {
    try (IpfsHost alone = IpfsHost.startWithGateway("kubo-alone")) {
      site.shell(alone.daemon(), ContentSite.guide("Restore with Kubo alone").next("dag import"))
          .orFail();
      content.awaitOn(alone);
    }
  }
}
