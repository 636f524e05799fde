package dev.pinfold.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.agent.protocol.Export;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.car.CarBlocks;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboBlocks;
import dev.pinfold.model.Cid;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of an export, in the frames that `PROTOCOL.md` specifies. It reads from the daemon on
/// demand. One thread reads it, and any thread may close it.
final class ExportBody extends InputStream {
  private static final int FRAME_BYTES = 64 << 10;
  private static final int ERROR_BYTES_MAX = 1_000;

  private final KuboBlocks blocks;
  private final Iterator<Export.Root> roots;
  private final ByteBuffer frame = ByteBuffer.allocate(FRAME_BYTES).flip();
  private volatile @Nullable InputStream car;
  private volatile boolean closed;

  ExportBody(KuboBlocks blocks, List<Export.Root> roots) {
    this.blocks = blocks;
    this.roots = roots.iterator();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (!frame.hasRemaining()) {
      if (car == null && !roots.hasNext() && !closed) {
        return -1;
      }
      fill();
    }
    int count = Math.min(length, frame.remaining());
    frame.get(into, offset, count);
    return count;
  }

  private void fill() throws IOException {
    frame.clear();
    int count = 0;
    try {
      InputStream source = car;
      if (source == null && roots.hasNext()) {
        source = open(roots.next());
        car = source;
      }
      if (source != null) {
        count = source.readNBytes(frame.array(), Integer.BYTES, FRAME_BYTES - Integer.BYTES);
      }
      frame.putInt(count).position(Integer.BYTES + count);
    } catch (ProblemException e) {
      putError(DaemonProblem.text(e));
    } catch (IOException e) {
      putError(String.valueOf(e.getMessage()));
    }
    frame.flip();
    if (count == 0 || closed) {
      closeCar();
    }
    if (closed) {
      throw new IOException("the export has ended");
    }
  }

  private InputStream open(Export.Root root) throws IOException {
    Cid cid = Cid.parse(root.cid());
    return root.recursive()
        ? blocks.exportCar(cid)
        : new ByteArrayInputStream(CarBlocks.single(cid, blocks.read(cid)));
  }

  private void putError(String reason) {
    byte[] text = ("the IPFS daemon failed: " + reason).getBytes(UTF_8);
    int length = Math.min(text.length, ERROR_BYTES_MAX);
    frame.putInt(-length).put(text, 0, length);
  }

  private synchronized void closeCar() throws IOException {
    InputStream source = car;
    car = null;
    if (source != null) {
      source.close();
    }
  }

  @Override
  public void close() throws IOException {
    closed = true;
    closeCar();
  }
}
