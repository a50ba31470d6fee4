import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.attribute.ModuleHashesAttribute;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ResolvedModule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Copies modules of the running JDK, and those that they require, into folders that jlink reads.
 * This is for a JDK that has no jmods and cannot link from its run-time image, like conda-forge's.
 * Arguments: the target folder, and the module names with commas between them.
 */
final class ImageModules {
  /** jlink generates these classes, and fails if they exist. */
  private static final String GENERATED = "jdk/internal/module/SystemModules$";

  private ImageModules() {}

  public static void main(String[] arguments) throws IOException {
    Configuration needed =
        Configuration.empty()
            .resolve(ModuleFinder.ofSystem(), ModuleFinder.of(), List.of(arguments[1].split(",")));
    for (ResolvedModule module : needed.modules()) {
      copy(module, Path.of(arguments[0], module.name()));
    }
  }

  private static void copy(ResolvedModule module, Path folder) throws IOException {
    try (ModuleReader reader = module.reference().open()) {
      for (String name : reader.list().filter(each -> !each.startsWith(GENERATED)).toList()) {
        byte[] bytes;
        try (var in = reader.open(name).orElseThrow()) {
          bytes = in.readAllBytes();
        }
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, name.equals("module-info.class") ? withoutHashes(bytes) : bytes);
      }
    }
  }

  /** The hashes are those of the jmod files, which a folder cannot match. */
  private static byte[] withoutHashes(byte[] moduleInfo) {
    ClassFile files = ClassFile.of();
    return files.transformClass(
        files.parse(moduleInfo), ClassTransform.dropping(ModuleHashesAttribute.class::isInstance));
  }
}
