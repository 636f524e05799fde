package dev.pinfold.cli.command;

import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.lang.classfile.Annotation;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.FieldModel;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// Parses the plain arguments of one command without picocli, whose initialization takes longer
/// than a short command runs.
///
/// It reads picocli's annotations from the class files, because reflection generates a class for
/// each annotation type. It accepts positional parameters, flags, `NAME VALUE` and `NAME=VALUE`.
/// The caller leaves every other form to picocli, including help and all invalid arguments.
public final class LeanCommand implements Invocation {

  private final RootCommand root;
  private final String name;
  private final PrintWriter out;
  private final PrintWriter err;
  private final List<LeanArgument> declared = new ArrayList<>();
  private final Map<String, LeanArgument> options = new HashMap<>();

  /// @param name the full name, such as `pinfold pin ls`
  public LeanCommand(RootCommand root, String name, PrintWriter out, PrintWriter err) {
    this.root = root;
    this.name = name;
    this.out = out;
    this.err = err;
  }

  /// Sets the fields of a command from the arguments after its name. Call it once.
  ///
  /// @return false if picocli has to parse the arguments; the command must then be discarded
  /// @throws IllegalStateException if the command has an unsupported annotation or type
  public boolean parse(Object command, List<String> arguments)
      throws IOException, ReflectiveOperationException {
    try (ZipFile jar = openJar()) {
      declareFields(command, jar);
    }
    Queue<String> rest = new ArrayDeque<>(arguments);
    Queue<String> positional = new ArrayDeque<>();
    while (!rest.isEmpty()) {
      String argument = rest.remove();
      if (isValue(argument)) {
        positional.add(argument);
      } else if (!addOption(argument, rest)) {
        return false;
      }
    }
    for (LeanArgument argument : declared) {
      while (argument.names().isEmpty()
          && !positional.isEmpty()
          && (argument.isRepeatable() || !argument.isGiven())) {
        argument.add(positional.remove());
      }
      if (!argument.store()) {
        return false;
      }
    }
    return positional.isEmpty();
  }

  /// picocli reads further arguments from the file that `@FILE` names.
  private static boolean isValue(String argument) {
    return !argument.startsWith("-") && !argument.startsWith("@");
  }

  private boolean addOption(String argument, Queue<String> rest) {
    int equals = argument.indexOf('=');
    LeanArgument option = options.get(equals < 0 ? argument : argument.substring(0, equals));
    if (option == null || (option.isFlag() && equals >= 0)) {
      return false;
    }
    String value =
        option.isFlag() ? "true" : equals < 0 ? rest.poll() : argument.substring(equals + 1);
    if (value == null || !isValue(value)) {
      return false;
    }
    option.add(value);
    return true;
  }

  private void declareFields(Object owner, @Nullable ZipFile jar)
      throws IOException, ReflectiveOperationException {
    if (owner instanceof CommandMixin mixin) {
      mixin.lean = this;
    }
    Class<?> type = owner.getClass();
    for (FieldModel model : ClassFile.of().parse(classFile(type, jar)).fields()) {
      for (var attribute : model.findAttributes(Attributes.runtimeVisibleAnnotations())) {
        Field field = type.getDeclaredField(model.fieldName().stringValue());
        field.setAccessible(true);
        for (Annotation annotation : attribute.annotations()) {
          switch (annotation.className().stringValue()) {
            case "Lpicocli/CommandLine$Mixin;" ->
                declareFields(requireNonNull(field.get(owner)), jar);
            case "Lpicocli/CommandLine$Option;", "Lpicocli/CommandLine$Parameters;" ->
                declare(new LeanArgument(owner, field, annotation));
            default -> throw new IllegalStateException("unsupported annotation on " + field);
          }
        }
      }
    }
  }

  /// Opens the jar that `java -jar` started, if any. The class loader would first parse the jar's
  /// whole class path, which cached classes do not need.
  private static @Nullable ZipFile openJar() throws IOException {
    File jar = new File(System.getProperty("java.class.path", ""));
    return jar.isFile() ? new ZipFile(jar) : null;
  }

  private static byte[] classFile(Class<?> type, @Nullable ZipFile jar) throws IOException {
    String path = type.getName().replace('.', '/') + ".class";
    ZipEntry entry = jar == null ? null : jar.getEntry(path);
    try (InputStream in =
        jar == null || entry == null
            ? type.getModule().getResourceAsStream(path)
            : jar.getInputStream(entry)) {
      return in.readAllBytes();
    }
  }

  private void declare(LeanArgument argument) {
    declared.add(argument);
    for (String option : argument.names()) {
      options.put(option, argument);
    }
  }

  /// Returns the names of all options that the command accepts.
  public Set<String> optionNames() {
    return options.keySet();
  }

  @Override
  public RootCommand root() {
    return root;
  }

  @Override
  public PrintWriter out() {
    return out;
  }

  @Override
  public PrintWriter err() {
    return err;
  }

  @Override
  public boolean isGiven(String option) {
    LeanArgument known = options.get(option);
    return known != null && known.isGiven();
  }

  @Override
  public ParameterException usage(String message) {
    CommandLine command = new CommandLine(CommandSpec.create().name(name)).setErr(err);
    return new ParameterException(command, message);
  }
}
