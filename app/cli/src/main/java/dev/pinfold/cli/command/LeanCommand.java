package dev.pinfold.cli.command;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationElement;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.FieldModel;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.IGetter;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Parses the arguments of one command without building picocli's model by reflection, which takes
/// longer than a short command runs.
///
/// It reads the same annotations from the class files, because reflection generates a class for
/// each annotation type. The resulting model has no parent commands and no help, so the caller uses
/// the full model for help and for invalid arguments.
public final class LeanCommand {

  private LeanCommand() {}

  /// Sets the fields of a command from the arguments after its name.
  ///
  /// @param name the full name, such as `pinfold pin ls`
  /// @return null if the arguments need the full model; the command must then be discarded
  /// @throws IllegalStateException if the command has an unsupported annotation
  public static @Nullable CommandLine parse(
      RootCommand root, String name, Object command, List<String> arguments)
      throws IOException, ReflectiveOperationException {
    // A file of arguments can be a pipe, which cannot be read twice.
    if (arguments.stream().anyMatch(argument -> argument.startsWith("@"))) {
      return null;
    }
    CommandSpec spec = CommandSpec.wrapWithoutInspection(root).name(name);
    addFields(command, spec);
    CommandLine line = new CommandLine(spec);
    try {
      line.parseArgs(ArgumentOrder.of(line, arguments).toArray(String[]::new));
    } catch (CommandLine.ParameterException _) {
      // The full model reports the error.
      return null;
    }
    return line.isUsageHelpRequested() ? null : line;
  }

  private static void addFields(Object owner, CommandSpec spec)
      throws IOException, ReflectiveOperationException {
    Class<?> type = owner.getClass();
    byte[] bytes;
    try (InputStream in =
        type.getModule().getResourceAsStream(type.getName().replace('.', '/') + ".class")) {
      bytes = in.readAllBytes();
    }
    for (FieldModel model : ClassFile.of().parse(bytes).fields()) {
      for (var attribute : model.findAttributes(Attributes.runtimeVisibleAnnotations())) {
        Field field = type.getDeclaredField(model.fieldName().stringValue());
        field.setAccessible(true);
        for (Annotation annotation : attribute.annotations()) {
          switch (annotation.className().stringValue()) {
            case "Lpicocli/CommandLine$Mixin;" -> addFields(requireNonNull(field.get(owner)), spec);
            case "Lpicocli/CommandLine$Spec;" -> field.set(owner, spec);
            case "Lpicocli/CommandLine$Option;" ->
                spec.addOption(option(annotation, new Binding(owner, field)));
            case "Lpicocli/CommandLine$Parameters;" ->
                spec.addPositional(positional(annotation, new Binding(owner, field)));
            default -> throw new IllegalStateException("unsupported annotation on " + field);
          }
        }
      }
    }
  }

  private static OptionSpec option(Annotation annotation, Binding binding)
      throws IllegalAccessException {
    OptionSpec.Builder option = OptionSpec.builder(binding.field().getName());
    for (AnnotationElement element : annotation.elements()) {
      switch (element.name().stringValue()) {
        case "names" ->
            option.names(
                ((AnnotationValue.OfArray) element.value())
                    .values().stream().map(LeanCommand::string).toArray(String[]::new));
        case "defaultValue" -> option.defaultValue(string(element.value()));
        case "usageHelp" ->
            option.usageHelp(((AnnotationValue.OfBoolean) element.value()).booleanValue());
        default -> requireHelpOnly(element, binding);
      }
    }
    return option
        .type(binding.field().getType())
        .auxiliaryTypes(binding.elementTypes())
        .initialValue(binding.get())
        .getter(binding)
        .setter(binding)
        .build();
  }

  private static PositionalParamSpec positional(Annotation annotation, Binding binding)
      throws IllegalAccessException {
    // These are the annotation's defaults, which differ from the builder's.
    boolean many = binding.field().getType() == List.class;
    PositionalParamSpec.Builder parameter =
        PositionalParamSpec.builder().index(many ? "*" : "0+").arity(many ? "0..1" : "1");
    for (AnnotationElement element : annotation.elements()) {
      switch (element.name().stringValue()) {
        case "arity" -> parameter.arity(string(element.value()));
        case "index" -> parameter.index(string(element.value()));
        default -> requireHelpOnly(element, binding);
      }
    }
    return parameter
        .required(parameter.arity().min() > 0)
        .type(binding.field().getType())
        .auxiliaryTypes(binding.elementTypes())
        .initialValue(binding.get())
        .getter(binding)
        .setter(binding)
        .build();
  }

  private static void requireHelpOnly(AnnotationElement element, Binding binding) {
    String name = element.name().stringValue();
    if (!List.of("description", "paramLabel", "order", "hidden").contains(name)) {
      throw new IllegalStateException("unsupported attribute " + name + " on " + binding.field());
    }
  }

  private static String string(AnnotationValue value) {
    return ((AnnotationValue.OfString) value).stringValue();
  }

  private record Binding(Object owner, Field field) implements IGetter, ISetter {

    Class<?>[] elementTypes() {
      Type[] types =
          field.getGenericType() instanceof ParameterizedType generic
              ? generic.getActualTypeArguments()
              : new Type[] {field.getType()};
      return Arrays.copyOf(types, types.length, Class[].class);
    }

    // The signature is picocli's.
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    @Override
    public <T> @Nullable T get() throws IllegalAccessException {
      return (T) field.get(owner);
    }

    @Override
    public <T> @Nullable T set(T value) throws IllegalAccessException {
      T previous = get();
      field.set(owner, value);
      return previous;
    }
  }
}
