package dev.pinfold.acceptance.installed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Uses the published libraries from a separate Maven project, and runs the guide's programs.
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
          %s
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

  @ParameterizedTest
  @CsvSource({"Pins, pinfold-documents", "Backup, pinfold-backup"})
  void guideProgram_withOneDependency_printsDocumentedOutput(String name, String artifact)
      throws Exception {
    MatchResult shown =
        PROGRAM
            .matcher(Files.readString(Made.CHECKOUT.resolve("docs/guides/document-library.md")))
            .results()
            .filter(program -> program.group(1).contains("public class " + name + " "))
            .findFirst()
            .orElseThrow();
    Path sources = Files.createDirectories(directory.resolve("src/main/java"));
    Files.writeString(sources.resolve(name + ".java"), shown.group(1));
    String classes = "target/classes" + File.pathSeparator + build(List.of(artifact));
    String printed =
        Made.run(
            new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "--enable-native-access=ALL-UNNAMED",
                    "-cp",
                    classes,
                    name)
                .directory(directory.toFile()));
    assertEquals(shown.group(2), printed);
  }

  @Test
  void resolve_documentedLibrariesThroughBom_findsEveryJar() throws Exception {
    String page = Files.readString(Made.CHECKOUT.resolve("docs/reference/java-api.md"));
    List<String> artifacts =
        Pattern.compile("pinfold-(?!bom)[a-z-]+")
            .matcher(
                page.substring(page.indexOf("## Libraries"), page.indexOf("## Supported types")))
            .results()
            .map(MatchResult::group)
            .toList();
    assertTrue(artifacts.contains("pinfold-shards"), artifacts::toString);
    String classPath = build(artifacts);
    for (String artifact : artifacts) {
      assertTrue(classPath.contains(artifact + "-" + version() + ".jar"), artifact);
    }
  }

  /// Compiles the project with the given dependencies, and returns their class path.
  private String build(List<String> artifacts) throws Exception {
    String dependencies =
        artifacts.stream()
            .map(
                "<dependency><groupId>dev.pinfold</groupId><artifactId>%s</artifactId></dependency>"
                    ::formatted)
            .collect(Collectors.joining());
    Files.writeString(
        directory.resolve("pom.xml"),
        PROJECT.formatted(Made.REPOSITORY.toUri(), version(), dependencies));
    Path known = Path.of(System.getProperty("user.home"), ".m2", "repository");
    Files.writeString(
        directory.resolve("settings.xml"),
        SETTINGS.formatted(directory.resolve("repository"), known.toUri()));

    ProcessBuilder maven = new ProcessBuilder("mvn", "-B", "-q", "-s", "settings.xml", "compile");
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    maven.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    Made.run(maven.directory(directory.toFile()));
    return Files.readString(directory.resolve("classpath"));
  }

  private static String version() throws Exception {
    Matcher version =
        Pattern.compile("<version>(.*?)</version>")
            .matcher(Files.readString(Made.CHECKOUT.resolve("pom.xml")));
    assertTrue(version.find(), "the project has a version");
    return version.group(1);
  }
}
