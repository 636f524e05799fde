package dev.pinfold.cli.command;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/// The last step of all output to a terminal, in any format and from any code, including logs. It
/// escapes [control characters][PlainText] other than tabs and line ends, and replaces invalid
/// UTF-8.
/// The escapes are valid in JSON strings.
///
/// Thread-safe.
public final class TerminalStream extends OutputStream {

  private static final ScopedValue<Boolean> VERBATIM = ScopedValue.newInstance();

  private final OutputStream out;
  private final CharsetDecoder decoder =
      StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);

  /// The start of a character, or a CR, whose meaning depends on the next byte.
  private ByteBuffer pending = ByteBuffer.allocate(0);

  TerminalStream(OutputStream out) {
    this.out = out;
  }

  /// Protects `System.err`, and `System.out` if it is a terminal.
  ///
  /// @return standard output, as a stream that reports write failures
  public static OutputStream install() {
    System.setErr(new PrintStream(new TerminalStream(System.err), true, StandardCharsets.UTF_8));
    OutputStream out = new FileOutputStream(FileDescriptor.out);
    if (Terminal.columns() > 0) {
      out = new TerminalStream(out);
      System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    }
    return out;
  }

  /// Writes one of the program's own control sequences.
  static void control(PrintWriter to, String sequence) {
    to.flush();
    ScopedValue.where(VERBATIM, true)
        .run(
            () -> {
              to.print(sequence);
              to.flush();
            });
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    if (VERBATIM.isBound()) {
      out.write(bytes, offset, length);
      return;
    }
    ByteBuffer in =
        ByteBuffer.allocate(pending.remaining() + length)
            .put(pending)
            .put(bytes, offset, length)
            .flip();
    int end = in.limit();
    if (end > 0 && in.get(end - 1) == '\r') {
      in.limit(end - 1);
    }
    CharBuffer chars = CharBuffer.allocate(in.remaining());
    decoder.decode(in, chars, false);
    pending = in.limit(end);
    String text = chars.flip().toString().replace("\r\n", "\n");
    out.write(PlainText.ofLines(text).getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
