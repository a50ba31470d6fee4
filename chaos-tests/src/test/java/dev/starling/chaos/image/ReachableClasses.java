package dev.starling.chaos.image;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Follows the class names in constant pools, from Starling's classes into the libraries. */
final class ReachableClasses {
  private static final Pattern NAME = Pattern.compile("[a-z]++/[\\w$/]++");

  private ReachableClasses() {}

  /** Returns the reachable classes that the jars of a folder have. */
  static Set<String> in(Path folder) throws IOException {
    Map<String, byte[]> classes = read(folder);
    Deque<String> due = new ArrayDeque<>(classes.keySet());
    due.removeIf(name -> !name.startsWith("dev/starling/"));
    Set<String> reached = new HashSet<>();
    while (!due.isEmpty()) {
      String name = due.pop();
      byte[] bytes = classes.get(name);
      if (bytes != null && reached.add(name)) {
        for (PoolEntry entry : ClassFile.of().parse(bytes).constantPool()) {
          if (entry instanceof Utf8Entry text) {
            NAME.matcher(text.stringValue()).results().forEach(each -> due.add(each.group()));
          }
        }
      }
    }
    return reached;
  }

  private static Map<String, byte[]> read(Path folder) throws IOException {
    Map<String, byte[]> classes = new HashMap<>();
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(folder, "*.jar")) {
      for (Path jar : jars) {
        try (var zip = new ZipFile(jar.toFile())) {
          for (ZipEntry entry : Collections.list(zip.entries())) {
            if (entry.getName().endsWith(".class")) {
              classes.put(
                  entry.getName().replace(".class", ""), zip.getInputStream(entry).readAllBytes());
            }
          }
        }
      }
    }
    return classes;
  }
}
