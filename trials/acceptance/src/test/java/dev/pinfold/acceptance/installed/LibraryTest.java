package dev.pinfold.acceptance.installed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The library in a small project that knows nothing of this one but the repository: it runs the
/// program that the documentation shows.
@Tag("packages")
class LibraryTest {

  private static final Pattern PROGRAM =
      Pattern.compile("```java\n(.*?)```\n\nIt prints\n\n```\n(.*?)```", Pattern.DOTALL);

  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String PROJECT =
      """
      <project xmlns="http://maven.apache.org/POM/4.0.0">
        <modelVersion>4.0.0</modelVersion>
        <groupId>org.example</groupId>
        <artifactId>pins</artifactId>
        <version>1</version>
        <properties>
          <maven.compiler.release>25</maven.compiler.release>
          <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        </properties>
        <repositories>
          <repository>
            <id>pinfold</id>
            <url>%s</url>
          </repository>
        </repositories>
        <dependencyManagement>
          <dependencies>
            <dependency>
              <groupId>dev.pinfold</groupId>
              <artifactId>pinfold-bom</artifactId>
              <version>%s</version>
              <type>pom</type>
              <scope>import</scope>
            </dependency>
          </dependencies>
        </dependencyManagement>
        <dependencies>
          <dependency>
            <groupId>dev.pinfold</groupId>
            <artifactId>pinfold-documents</artifactId>
          </dependency>
        </dependencies>
        <build>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <version>3.14.1</version>
            </plugin>
            <plugin>
              <artifactId>maven-resources-plugin</artifactId>
              <version>3.4.0</version>
            </plugin>
            <plugin>
              <artifactId>maven-dependency-plugin</artifactId>
              <version>3.9.0</version>
              <executions>
                <execution>
                  <phase>compile</phase>
                  <goals>
                    <goal>build-classpath</goal>
                  </goals>
                  <configuration>
                    <outputFile>classpath</outputFile>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </build>
      </project>
      """;

  /// Libraries of others come from what this build has; its own must come from the repository.
  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String SETTINGS =
      """
      <settings>
        <localRepository>%s</localRepository>
        <mirrors>
          <mirror>
            <id>here</id>
            <mirrorOf>central</mirrorOf>
            <url>%s</url>
          </mirror>
        </mirrors>
      </settings>
      """;

  @TempDir Path directory;

  @Test
  void theProgramOfTheDocumentationRuns() throws Exception {
    Matcher shown =
        PROGRAM.matcher(Files.readString(Made.CHECKOUT.resolve("docs/guides/document-library.md")));
    assertTrue(shown.find(), "there is a program, and what it prints");
    Path sources = Files.createDirectories(directory.resolve("src/main/java"));
    Files.writeString(sources.resolve("Pins.java"), shown.group(1));
    Files.writeString(
        directory.resolve("pom.xml"), PROJECT.formatted(Made.REPOSITORY.toUri(), version()));
    Path known = Path.of(System.getProperty("user.home"), ".m2", "repository");
    Files.writeString(
        directory.resolve("settings.xml"),
        SETTINGS.formatted(directory.resolve("repository"), known.toUri()));

    ProcessBuilder maven = new ProcessBuilder("mvn", "-B", "-q", "-s", "settings.xml", "compile");
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Made.run(maven.directory(directory.toFile()));

    String classes =
        "target/classes" + File.pathSeparator + Files.readString(directory.resolve("classpath"));
    String printed =
        Made.run(
            new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "--enable-native-access=ALL-UNNAMED",
                    "-cp",
                    classes,
                    "Pins")
                .directory(directory.toFile()));
    assertEquals(shown.group(2), printed);
  }

  private static String version() throws Exception {
    Matcher version =
        Pattern.compile("<version>(.*?)</version>")
            .matcher(Files.readString(Made.CHECKOUT.resolve("pom.xml")));
    assertTrue(version.find(), "the project has a version");
    return version.group(1);
  }
}
