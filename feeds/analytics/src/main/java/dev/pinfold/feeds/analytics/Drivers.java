package dev.pinfold.feeds.analytics;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;

/// Loads optional drivers. A driver is a directory of jars with its own class loader, so its
/// libraries cannot conflict with those of the server.
///
/// Thread-safe.
public final class Drivers {
  private static final Map<Path, Warehouse.Driver> LOADED = new ConcurrentHashMap<>();

  private Drivers() {}

  /// Returns the driver in `drivers/NAME`, next to the `lib` directory that contains this class.
  /// The system property `pinfold.drivers` names another directory of drivers.
  ///
  /// @throws ProblemException `driver_unavailable`
  public static Warehouse.Driver installed(String name) {
    String chosen = System.getProperty("pinfold.drivers");
    if (chosen != null) {
      return load(name, Path.of(chosen, name));
    }
    try {
      Path jar = Path.of(Drivers.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return load(name, jar.resolveSibling("../drivers").normalize().resolve(name));
    } catch (URISyntaxException e) {
      throw new IllegalStateException("cannot locate the installation directory", e);
    }
  }

  /// Returns the driver in a directory. It stays loaded until the process exits.
  ///
  /// @throws ProblemException `driver_unavailable`
  public static Warehouse.Driver load(String name, Path directory) {
    return LOADED.computeIfAbsent(directory, _ -> read(name, directory));
  }

  private static Warehouse.Driver read(String name, Path directory) {
    if (!Files.isDirectory(directory)) {
      throw unavailable(name, directory, "it is not installed");
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.jar")) {
      List<URL> jars = new ArrayList<>();
      for (Path file : files) {
        jars.add(file.toUri().toURL());
      }
      URLClassLoader loader = new URLClassLoader(name, jars.toArray(URL[]::new), new Shared());
      Warehouse.Driver driver = null;
      try {
        driver = ServiceLoader.load(Warehouse.Driver.class, loader).findFirst().orElse(null);
      } finally {
        if (driver == null) {
          loader.close();
        }
      }
      if (driver == null) {
        throw unavailable(name, directory, "the directory contains no driver");
      }
      return driver;
    } catch (IOException | ServiceConfigurationError | LinkageError e) {
      throw unavailable(name, directory, e.toString());
    }
  }

  private static ProblemException unavailable(String name, Path directory, String reason) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.INVALID,
            ErrorCodes.DRIVER_UNAVAILABLE,
            "cannot load the "
                + name
                + " driver from "
                + directory
                + ": "
                + reason
                + ". Install the Debian package or the archive pinfold-"
                + name
                + " with the server's version; in a source checkout, run `./dev driver "
                + name
                + "`"));
  }

  /// Gives a driver the JDK and Pinfold's own classes, but none of the server's libraries.
  private static final class Shared extends ClassLoader {
    Shared() {
      super(ClassLoader.getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (!name.startsWith("dev.pinfold.")) {
        throw new ClassNotFoundException(name);
      }
      return Drivers.class.getClassLoader().loadClass(name);
    }
  }
}
