package dev.pinfold.http;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.http.transport.Transport;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ItemStreamTest {

  @Test
  @Timeout(60)
  void errorInTheSenderFailsTheProducer() {
    Object transport =
        Proxy.newProxyInstance(
            Transport.class.getClassLoader(),
            new Class<?>[] {Transport.class},
            (_, method, _) -> {
              if (method.getName().equals("write")) {
                throw new StackOverflowError("injected");
              }
              return null;
            });
    ItemStream stream = new ItemStream((Transport) transport, () -> {});
    Exception failure =
        assertThrows(
            IllegalStateException.class,
            () -> {
              for (int i = 0; i < 3; i++) {
                stream.item(new byte[1 << 16]);
              }
            });
    assertInstanceOf(StackOverflowError.class, failure.getCause());
  }
}
