package dev.pinfold.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class TerminalStreamTest {

  private final ByteArrayOutputStream seen = new ByteArrayOutputStream();
  private final TerminalStream terminal = new TerminalStream(seen);

  @Test
  void escapesControlCharactersHoweverTheyAreSplit() throws IOException {
    for (byte b : "é\u001b[2J\u009b\u202e\t😀\rx\r\n".getBytes(UTF_8)) {
      terminal.write(b);
    }
    terminal.write(0x9b);
    assertEquals("é\\u001b[2J\\u009b\\u202e\t😀\\u000dx\n\ufffd", seen.toString(UTF_8));
  }

  @Test
  void onlyTheProgramsOwnSequencesPass() {
    PrintWriter out = new PrintWriter(terminal, false, UTF_8);
    out.print("\u001b[K");
    TerminalStream.control(out, "\u001b[K");
    assertEquals("\\u001b[K\u001b[K", seen.toString(UTF_8));
  }

  @Test
  void jsonIsEscapedInPipesToo() {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    new Output(out, out, Format.JSON).json("\u009b\u202e");
    assertEquals("\"\\u009b\\u202e\"\n", text.toString());
  }
}
