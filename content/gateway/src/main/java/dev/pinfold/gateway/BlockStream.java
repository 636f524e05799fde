package dev.pinfold.gateway;

import dev.pinfold.content.car.CarReader;
import dev.pinfold.content.car.CarReader.Section;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The unverified blocks in one response of a daemon.
interface BlockStream {

  /// Announces the next block, or returns null at the end.
  @Nullable Section next() throws IOException;

  /// Reads the announced block.
  byte[] data(Section section) throws IOException;

  /// The blocks of a CAR response.
  record Car(CarReader reader) implements BlockStream {

    @Override
    public @Nullable Section next() throws IOException {
      return reader.next();
    }

    @Override
    public byte[] data(Section section) throws IOException {
      return reader.data((int) section.bytes());
    }
  }
}
