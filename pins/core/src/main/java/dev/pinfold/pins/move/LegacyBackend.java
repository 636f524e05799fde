package dev.pinfold.pins.move;

import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;

/// Keeps [Backend] compatible with programs that were written before [MovablePinStore] existed.
interface LegacyBackend {

  /// Makes the compiler emit the bridge method `PinStore pins()`, which older binaries link to.
  PinStore pins();

  /// Returns `store` as a [MovablePinStore], wrapping it if necessary. The wrapper forwards every
  /// method that [PinStore] declares and uses the default implementation of the others.
  static MovablePinStore movable(PinStore store) {
    if (store instanceof MovablePinStore movable) {
      return movable;
    }
    InvocationHandler forwarding =
        (proxy, method, arguments) -> {
          if (method.getDeclaringClass() != MovablePinStore.class) {
            return invoke(method, store, arguments);
          }
          if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          }
          Method inherited = PinStore.class.getMethod(method.getName(), method.getParameterTypes());
          return invoke(inherited, store, arguments);
        };
    return (MovablePinStore)
        Proxy.newProxyInstance(
            MovablePinStore.class.getClassLoader(),
            new Class<?>[] {MovablePinStore.class},
            forwarding);
  }

  private static Object invoke(Method method, PinStore store, Object[] arguments) throws Throwable {
    try {
      return method.invoke(store, arguments);
    } catch (InvocationTargetException e) {
      throw Objects.requireNonNullElse(e.getCause(), e);
    }
  }
}
