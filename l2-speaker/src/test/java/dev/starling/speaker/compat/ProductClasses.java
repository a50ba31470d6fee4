package dev.starling.speaker.compat;

import dev.starling.core.ProblemCatalog;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starling's own classes on the class path, in any module, without those of the tests. */
final class ProductClasses {
  private static final String CODES =
      ProblemCatalog.ALL.stream()
          .map(kind -> kind.getClass().getSimpleName())
          .distinct()
          .collect(Collectors.joining("|", ".*/(PeerProblem.Cause|", ")"));

  /** The status and the commands write records as JSON, and the allocator binds JSON to them. */
  private static final String WITH_JSON_RECORDS = "dev/starling/(status|cli|kube/assign/json)/.*";

  private ProductClasses() {}

  static List<ClassModel> all() throws IOException {
    List<ClassModel> classes = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (entry.endsWith("test-classes") || entry.endsWith("-tests.jar")) {
        continue;
      }
      if (entry.endsWith(".jar")) {
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(entry))) {
          read(jar.getPath("dev", "starling"), classes);
        }
      } else {
        read(Path.of(entry, "dev", "starling"), classes);
      }
    }
    return classes;
  }

  /** Every string constant of these classes, and the fields of the records that stand for JSON. */
  static Set<String> strings() throws IOException {
    Set<String> strings = new HashSet<>();
    for (ClassModel model : all()) {
      if (model.thisClass().asInternalName().matches(WITH_JSON_RECORDS)) {
        model.findAttribute(Attributes.record()).stream()
            .flatMap(record -> record.components().stream())
            .forEach(component -> strings.add(component.name().stringValue()));
      }
      strings.addAll(constants(model));
    }
    return strings;
  }

  /** The string constants of a class, and the problem codes that it takes from the catalogue. */
  static Set<String> constants(ClassModel model) {
    Set<String> strings = new HashSet<>();
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof StringEntry string) {
        strings.add(string.stringValue());
      } else if (entry instanceof FieldRefEntry field
          && field.owner().asInternalName().matches(CODES)
          && !field.owner().equals(model.thisClass())) {
        strings.add(field.name().stringValue().toLowerCase(Locale.ROOT));
      }
    }
    return strings;
  }

  private static void read(Path folder, List<ClassModel> classes) throws IOException {
    if (Files.isDirectory(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
          classes.add(ClassFile.of().parse(file));
        }
      }
    }
  }
}
