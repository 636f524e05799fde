package dev.pinfold.gateway;

import dev.pinfold.content.blocks.FileName;
import dev.pinfold.content.blocks.UnixFsNode;
import dev.pinfold.gateway.Representation.Body;
import dev.pinfold.gateway.Representation.Kind;
import dev.pinfold.gateway.RequestedFormat.Format;
import dev.pinfold.gateway.dag.Blocks;
import dev.pinfold.gateway.dag.CarSelection;
import dev.pinfold.gateway.dag.CarWriter;
import dev.pinfold.gateway.dag.DagPath;
import dev.pinfold.gateway.dag.Directories;
import dev.pinfold.gateway.dag.Documents;
import dev.pinfold.gateway.dag.FilePart;
import dev.pinfold.gateway.dag.Resolution;
import dev.pinfold.gateway.dag.TarWriter;
import dev.pinfold.model.Cid;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;

/// Selects the representation of a resolved path for one request.
final class Representations {

  private static final FileName INDEX = FileName.of("index.html");
  private static final String HTML = "text/html";
  private static final int NAME_CHARS_MAX = 255;

  private final ReaderRequest request;
  private final Blocks blocks;
  private final ReaderScope scope;
  private final ContentTypes types;

  Representations(ReaderRequest request, Blocks blocks, ReaderScope scope, ContentTypes types) {
    this.request = request;
    this.blocks = blocks;
    this.scope = scope;
    this.types = types;
  }

  /// Returns the representation in the requested format.
  ///
  /// @param rewritten whether a rule of the site has selected the path, and not the URL
  /// @throws Rejection also to redirect to the URL of a directory
  Representation of(Resolution resolved, boolean rewritten) {
    DagPath path = resolved.path();
    Cid cid = path.cid();
    Format format = request.format().format();
    blocks.enter(path);
    if (format == Format.RAW) {
      return block(path, Format.RAW, ".bin");
    }
    if (format == Format.CAR) {
      return car(resolved);
    }
    if (resolved.insideBlock()) {
      throw new Rejection(501, "the path ends inside a block; request the whole block " + cid);
    }
    if (format == Format.TAR) {
      return archive(
          path,
          "x-tar",
          Format.TAR.type,
          ".tar",
          (out, _, _) -> TarWriter.write(blocks, path, out));
    }
    if (Documents.isDocument(cid)) {
      return document(path, format);
    }
    if (!format.isWeb()) {
      throw notConverted();
    }
    UnixFsNode node = blocks.node(cid);
    return node.isDirectory() ? directory(path, node, rewritten) : file(path, path, node);
  }

  private static Rejection notConverted() {
    return new Rejection(406, "the gateway does not convert between codecs; use ?format=raw");
  }

  private Representation block(DagPath path, Format format, String extension) {
    byte[] block = blocks.read(path.cid());
    return new Representation(
        Kind.DATA,
        path,
        "\"" + path.cid() + "." + format.parameter + "\"",
        null,
        () -> format.type,
        disposition(path.cid() + extension, !extension.equals(".json")),
        block.length,
        (out, from, to) -> out.write(block, (int) from, (int) (to - from)));
  }

  private Representation document(DagPath path, Format requested) {
    Cid cid = path.cid();
    boolean json = Documents.isJson(cid);
    Format plain = json ? Format.JSON : Format.CBOR;
    Format linked = json ? Format.DAG_JSON : Format.DAG_CBOR;
    Format own = cid.codec() == Documents.JSON || cid.codec() == Documents.CBOR ? plain : linked;
    if (requested != Format.DEFAULT && requested != plain && requested != own) {
      throw notConverted();
    }
    if (requested == Format.DEFAULT
        && own == linked
        && request.header(HttpHeader.ACCEPT).contains(HTML)
        && !isDownload()) {
      int bytes = blocks.read(cid).length;
      return page("Dag", path, (out, _, _) -> new IndexPage(scope, path, out).document(own, bytes));
    }
    return block(path, requested == Format.DEFAULT ? own : requested, json ? ".json" : ".cbor");
  }

  /// The blocks that prove a path are omitted as far as they are outside the reader's link.
  private Representation car(Resolution resolved) {
    CarSelection selection = request.format().selection(request.query());
    DagPath path = resolved.path();
    List<Cid> proof =
        resolved.steps().stream()
            .filter(step -> scope.permits(path.prefixes().get(step.depth())))
            .map(Resolution.Step::cid)
            .toList();
    return archive(
        path,
        "car." + Integer.toHexString((proof + " " + selection).hashCode()),
        Format.CAR.type + "; version=1; order=dfs; dups=" + (selection.duplicates() ? "y" : "n"),
        ".car",
        (out, _, _) -> CarWriter.write(blocks, proof, path, selection, out));
  }

  private Representation archive(
      DagPath path, String variant, String type, String extension, Body body) {
    String etag = "W/\"" + path.cid() + "." + variant + "\"";
    return new Representation(
        Kind.DATA,
        path,
        etag,
        null,
        () -> type,
        disposition(path.cid() + extension, true),
        -1,
        body);
  }

  private Representation directory(DagPath path, UnixFsNode node, boolean rewritten) {
    // Relative links need the slash. `go get` does not follow the redirect.
    if (!rewritten && !request.target().path().endsWith("/") && parameter("go-get").isEmpty()) {
      throw Rejection.redirect(301, scope.signed(scope.url(path) + "/", request.query()));
    }
    Cid index = Directories.find(blocks, node, INDEX, _ -> {});
    if (index != null) {
      DagPath indexPath = path.child(INDEX, index);
      blocks.enter(indexPath);
      UnixFsNode page = blocks.node(index);
      if (!page.isDirectory()) {
        return file(path, indexPath, page);
      }
    }
    blocks.enter(path);
    return page("Dir", path, (out, _, _) -> new IndexPage(scope, path, out).listing(blocks, node));
  }

  private Representation page(String kind, DagPath path, Body body) {
    String etag = "\"" + kind + "Index-" + IndexPage.VERSION + "_CID-" + path.cid() + "\"";
    return new Representation(Kind.PAGE, path, etag, null, () -> HTML, "", -1, body);
  }

  /// Returns a file or a symbolic link.
  ///
  /// @param path the requested path, which is the parent of an index file
  private Representation file(DagPath path, DagPath file, UnixFsNode node) {
    if (node.kind() == UnixFsNode.Kind.OTHER) {
      throw new Rejection(501, "the block " + file.cid() + " is not UnixFS; use ?format=raw");
    }
    Body body =
        (out, from, to) ->
            new FilePart(file.cid(), node.size(), from, to).writeTo(out, blocks, node);
    String name = parameter("filename").isEmpty() ? file.name().text() : parameter("filename");
    Supplier<String> type =
        node.kind() == UnixFsNode.Kind.SYMLINK
            ? () -> "inode/symlink"
            : () -> types.of(name, file.cid(), () -> start(body, node.size()));
    return new Representation(
        Kind.FILE,
        path,
        "\"" + path.cid() + "\"",
        // A new version of a site can have an older date.
        request.style() == ReaderRequest.Style.SITE ? null : node.modified(),
        type,
        parameter("filename").isEmpty() && !isDownload()
            ? ""
            : disposition(name.isEmpty() ? file.cid().toString() : name, false),
        node.size(),
        body);
  }

  private static byte[] start(Body body, long size) {
    ByteArrayOutputStream start = new ByteArrayOutputStream();
    try {
      body.write(start, 0, Math.min(size, ContentTypes.SNIFFED_BYTES));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return start.toByteArray();
  }

  private String disposition(String defaultName, boolean attachment) {
    String name = parameter("filename").isEmpty() ? defaultName : parameter("filename");
    if (name.length() > NAME_CHARS_MAX) {
      throw new Rejection(400, "the file name has more than " + NAME_CHARS_MAX + " characters");
    }
    return "%s; filename=\"%s\"; filename*=UTF-8''%s"
        .formatted(
            attachment || isDownload() ? "attachment" : "inline",
            FileName.of(name.replaceAll("\\P{ASCII}", "_")).encoded(),
            FileName.of(name).encoded());
  }

  private boolean isDownload() {
    return parameter("download").equals("true");
  }

  private String parameter(String name) {
    return Objects.requireNonNullElse(Target.parameter(request.query(), name), "");
  }
}
