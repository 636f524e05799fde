package dev.pinfold.bench.served;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Measures console pages in Chromium with an empty cache, from navigation until the whole page is
/// loaded and painted. The baseline is a page without scripts from the same server.
record ConsolePart(Plan plan, PinSets sets, Report report) {

  private static final JsonMapper JSON = new JsonMapper();
  private static final int WARM_UP = 5;
  private static final int ROUNDS = 15;

  /// Runs in each page before its own scripts.
  private static final String STOPWATCH =
      """
      window.usable = new Promise(resolve => new MutationObserver(() => {
        if (!document.querySelector('h1') || document.querySelector('[aria-busy=true]')) return
        requestAnimationFrame(() => setTimeout(() => resolve({
          millis: performance.now(),
          bytes: performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0),
          trouble: document.querySelector('.notice')?.innerText ?? ''
        })))
      }).observe(document, { subtree: true, childList: true }))
      """;

  private record Load(double millis, long bytes, String trouble) {}

  /// A session of WebDriver.
  private record Browser(int port, String path) implements AutoCloseable {
    static Browser open(int port) throws IOException {
      Map<String, Object> options =
          Map.of(
              "args",
              List.of("--headless=new", "--no-sandbox", "--disable-gpu", "--window-size=1280,800"));
      JsonNode made =
          new Browser(port, "")
              .ask(
                  "/session",
                  Map.of(
                      "capabilities",
                      Map.of("alwaysMatch", Map.of("goog:chromeOptions", options))));
      return new Browser(port, "/session/" + made.path("sessionId").asText());
    }

    JsonNode ask(String command, Map<String, ?> body) throws IOException {
      return JSON.readTree(
              RawHttp.ask(port, "POST", path + command, "", JSON.writeValueAsString(body))
                  .orThrow())
          .path("value");
    }

    void devTools(String command, Map<String, ?> parameters) throws IOException {
      ask("/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
    }

    Load load(String url) throws IOException, InterruptedException {
      ask("/url", Map.of("url", "about:blank"));
      devTools("Network.clearBrowserCache", Map.of());
      // The browser tidies up behind both.
      Thread.sleep(500);
      ask("/url", Map.of("url", url));
      Load load =
          JSON.treeToValue(
              ask("/execute/sync", Map.of("script", "return usable", "args", List.of())),
              Load.class);
      if (!load.trouble().isEmpty()) {
        throw new IllegalStateException(url + " says: " + load.trouble());
      }
      return load;
    }

    @Override
    public void close() throws IOException {
      RawHttp.ask(port, "DELETE", path, "", "").orThrow();
    }
  }

  void run() throws IOException, InterruptedException {
    int port = ServerProcess.freePorts(1)[0];
    Process driver =
        new ProcessBuilder("chromedriver", "--silent", "--port=" + port).inheritIO().start();
    try {
      for (int pins : plan.sizes()) {
        try (ServerProcess server = ServerProcess.start(plan, sets.imported(pins, false));
            SimulatedPeers _ = SimulatedPeers.idle(server);
            Browser browser = Browser.open(port)) {
          browser.devTools("Page.addScriptToEvaluateOnNewDocument", Map.of("source", STOPWATCH));
          measure(browser, server, pins);
        }
      }
    } finally {
      driver.destroy();
    }
  }

  private void measure(Browser browser, ServerProcess server, int pins)
      throws IOException, InterruptedException {
    Load limit = median(browser, "http://127.0.0.1:" + server.clusterPort());
    for (String page : List.of("overview", "pins")) {
      Load load = median(browser, "http://127.0.0.1:" + server.adminPort() + "/#/" + page);
      String ratio = Report.print(load.millis() / limit.millis()) + " times a page without scripts";
      report.figure(
          Plan.Part.CONSOLE,
          page + " is usable",
          pins,
          load.millis(),
          "ms",
          Goal.atMost(300),
          ratio);
      report.figure(
          Plan.Part.CONSOLE,
          page + " download size",
          pins,
          load.bytes() / 1e3,
          "kB",
          Goal.atMost(150),
          "");
    }
  }

  private static Load median(Browser browser, String url) throws IOException, InterruptedException {
    List<Load> loads = new ArrayList<>();
    for (int round = 0; round < WARM_UP + ROUNDS; round++) {
      loads.add(browser.load(url));
    }
    return loads.stream()
        .skip(WARM_UP)
        .sorted(Comparator.comparingDouble(Load::millis))
        .toList()
        .get(ROUNDS / 2);
  }
}
