package dev.pinfold.cli;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// Converts the Java 5 class files of a jar to the format of Java 8, by adding stack maps. The AOT
/// cache can store neither Java 5 classes nor their subtypes, and picocli is compiled for Java 5.
public final class ClassVersionUpgrade {

  private ClassVersionUpgrade() {}

  /// Replaces the jar that the argument names, unless it is already converted. The jar must be on
  /// the class path.
  public static void main(String[] arguments) throws IOException {
    Path jar = Path.of(arguments[0]);
    Path copy = Path.of(jar + ".new");
    if (convert(jar, copy)) {
      Files.move(copy, jar, StandardCopyOption.ATOMIC_MOVE);
    } else {
      Files.delete(copy);
    }
  }

  private static boolean convert(Path jar, Path copy) throws IOException {
    boolean changed = false;
    try (ZipFile in = new ZipFile(jar.toFile());
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(copy))) {
      out.setComment("Modified by Pinfold: the class files are converted to the format of Java 8.");
      for (ZipEntry entry : Collections.list(in.entries())) {
        byte[] bytes = in.getInputStream(entry).readAllBytes();
        ClassModel model = entry.getName().endsWith(".class") ? ClassFile.of().parse(bytes) : null;
        boolean old = model != null && model.majorVersion() < ClassFile.JAVA_6_VERSION;
        out.putNextEntry(new ZipEntry(entry.getName()));
        out.write(old ? upgrade(bytes) : bytes);
        changed |= old;
      }
    }
    return changed;
  }

  private static byte[] upgrade(byte[] bytes) {
    ClassFileVersion version = ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0);
    // Stack maps are generated only for code that passes through a transform.
    ClassTransform transform =
        ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
            .andThen(
                (builder, element) ->
                    builder.with(element instanceof ClassFileVersion ? version : element));
    return ClassFile.of().transformClass(ClassFile.of().parse(bytes), transform);
  }
}
