package dev.pinfold.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.SizeText;
import dev.pinfold.content.blocks.UnixFsNode;
import dev.pinfold.gateway.RequestedFormat.Format;
import dev.pinfold.gateway.dag.Blocks;
import dev.pinfold.gateway.dag.DagPath;
import dev.pinfold.gateway.dag.Directories;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.util.StringUtil;

/// Writes the HTML page of a directory or a document. It links only to what its reader may read.
record IndexPage(ReaderScope scope, DagPath path, OutputStream out) {

  /// Part of the ETag. Increase it when the pages change.
  static final int VERSION = 1;

  private static final String STYLE =
      "body{font:16px system-ui,sans-serif;margin:2rem auto;max-width:70rem;padding:0 1rem}"
          + "h1{font-size:1.2rem}h1,td{overflow-wrap:anywhere}table{border-collapse:collapse;width:100%}"
          + "td,th{border-top:1px solid #8886;padding:.4rem;text-align:left}"
          + "td+td{font-family:monospace}td+td+td{white-space:nowrap}:root{color-scheme:light dark}";

  void listing(Blocks blocks, UnixFsNode directory) throws IOException {
    begin("Index of ");
    write("<table>\n<tr><th>Name</th><th>CID</th><th>Size with metadata</th></tr>\n");
    String base = scope.url(path) + "/";
    DagPath parent = path.parent();
    if (parent != null && scope.permits(parent)) {
      write("<tr><td colspan=\"3\">" + link(base + "..", "", "..") + "</td></tr>\n");
    }
    if (directory.kind() == UnixFsNode.Kind.SHARD) {
      blocks.expect(path.cid(), "dag-scope=entity&car-dups=y");
    }
    Directories.forEach(blocks, directory, entry -> write(row(base, entry)));
    write("</table>\n</body>\n</html>\n");
  }

  private String row(String base, UnixFsNode.Link entry) {
    String name = entry.name().text();
    String byCid = scope.urlByCid(entry.cid(), entry.name());
    return "<tr><td>"
        + (entry.name().isSegment() ? link(base + entry.name().encoded(), "", name) : escape(name))
        + "</td><td>"
        + (byCid == null
            ? entry.cid()
            : "<a class=\"ipfs-hash\" translate=\"no\" href=\"%s\">%s</a>"
                .formatted(escape(byCid), entry.cid()))
        + "</td><td>"
        + SizeText.print(Math.max(0, entry.bytes()))
        + "</td></tr>\n";
  }

  void document(Format format, int bytes) throws IOException {
    begin("");
    String url = scope.url(path) + "/";
    write(
        "<p>This is a %s document of %s with the CID %s.</p>\n<p>Download %s, or %s.</p>\n</body>\n</html>\n"
            .formatted(
                format.parameter,
                SizeText.print(bytes),
                path.cid(),
                link(url, "format=" + format.parameter, "the document"),
                link(url, "format=car", "a CAR file with all that it links to")));
  }

  private void begin(String prefix) throws IOException {
    ReaderRequest request = scope.request();
    // The root of a site changes, and is no part of its URLs.
    boolean site = request.style() == ReaderRequest.Style.SITE;
    String root = request.target().name();
    List<String> names = new ArrayList<>();
    List<String> links = new ArrayList<>();
    for (DagPath step : path.prefixes()) {
      String name = step.depth() > 0 ? step.name().text() : site ? "" : root;
      String url = (site ? "" : scope.pathGateway() + root) + ReaderScope.below(step);
      names.add(escape(name));
      links.add(!name.isEmpty() && scope.permits(step) ? link(url, "", name) : escape(name));
    }
    String start = prefix + (!site ? "/ipfs/" : path.depth() == 0 ? "/" : "");
    write(
        """
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <title>%s</title>
        <style>%s</style>
        </head>
        <body>
        <h1>%s</h1>
        """
            .formatted(start + String.join("/", names), STYLE, start + String.join("/", links)));
  }

  private String link(String url, String query, String text) {
    return "<a href=\"" + escape(scope.signed(url, query)) + "\">" + escape(text) + "</a>";
  }

  private static String escape(String text) {
    return StringUtil.sanitizeXmlString(text);
  }

  private void write(String html) throws IOException {
    out.write(html.getBytes(UTF_8));
  }
}
