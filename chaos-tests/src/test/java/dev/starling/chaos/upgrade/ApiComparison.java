package dev.starling.chaos.upgrade;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiConstructor;
import japicmp.model.JApiField;
import japicmp.model.JApiMethod;
import japicmp.model.JApiParameter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import javassist.CtClass;
import javassist.CtMember;
import javassist.Modifier;
import javassist.NotFoundException;

/**
 * Compares the public types of two builds with japicmp. Each build is the union of Starling's own
 * jars, so a type may move between modules.
 *
 * @param promised the types of the old build that were compared
 * @param breaks each change that breaks binary or source compatibility
 */
record ApiComparison(List<String> promised, List<String> breaks) {
  private static final String INTERNAL = "org.jetbrains.annotations.ApiStatus$Internal";

  /** Compares two class paths; the jars of libraries only serve to resolve types. */
  static ApiComparison of(List<Path> oldJars, List<Path> newJars)
      throws IOException, NotFoundException {
    var options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(oldJars.stream().map(Path::toString).toList());
    options.setNewClassPath(newJars.stream().map(Path::toString).toList());
    List<String> promised = new ArrayList<>();
    List<String> breaks = new ArrayList<>();
    for (JApiClass type : new JarArchiveComparator(options).compare(own(oldJars), own(newJars))) {
      CtClass old = type.getOldClass().orElse(null);
      if (old != null && isPromised(old)) {
        promised.add(type.getFullyQualifiedName());
        addBreaks(type, breaks);
      }
    }
    return new ApiComparison(promised, breaks);
  }

  /** The old build decides: marking a released type as internal does not take the promise back. */
  private static boolean isPromised(CtClass type) throws NotFoundException {
    for (CtClass each = type; each != null; each = each.getDeclaringClass()) {
      if (!isVisible(each.getModifiers()) || each.hasAnnotation(INTERNAL)) {
        return false;
      }
    }
    CtClass info = type.getClassPool().getOrNull(type.getPackageName() + ".package-info");
    return info == null || !info.hasAnnotation(INTERNAL);
  }

  private static void addBreaks(JApiClass type, List<String> breaks) {
    String name = type.getFullyQualifiedName();
    add(name, type, breaks);
    if (type.getNewClass().isEmpty()) {
      return;
    }
    add(name + " superclass", type.getSuperclass(), breaks);
    type.getInterfaces()
        .forEach(each -> add(name + " implements " + each.getFullyQualifiedName(), each, breaks));
    for (JApiField field : type.getFields()) {
      if (counts(field.getOldFieldOptional())) {
        add(name + "." + field.getName(), field, breaks);
      }
    }
    for (JApiConstructor constructor : type.getConstructors()) {
      if (counts(constructor.getOldConstructor())) {
        addBehavior(name + parameters(constructor), constructor, breaks);
      }
    }
    for (JApiMethod method : type.getMethods()) {
      if (counts(method.getOldMethod())) {
        String signature = name + "." + method.getName() + parameters(method);
        addBehavior(signature, method, breaks);
        add(signature, method.getReturnType(), breaks);
      }
    }
  }

  /** A new member counts too: an abstract one breaks the classes that implement the type. */
  private static boolean counts(Optional<? extends CtMember> old) {
    return old.map(member -> isVisible(member.getModifiers()) && !member.hasAnnotation(INTERNAL))
        .orElse(true);
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static void addBehavior(String name, JApiBehavior behavior, List<String> breaks) {
    add(name, behavior, breaks);
    behavior.getParameters().forEach(each -> add(name, each, breaks));
  }

  private static void add(String name, JApiCompatibility element, List<String> breaks) {
    element.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .forEach(change -> breaks.add(name + ": " + change.getType()));
  }

  private static String parameters(JApiBehavior behavior) {
    return behavior.getParameters().stream()
        .map(JApiParameter::getType)
        .collect(Collectors.joining(", ", "(", ")"));
  }

  private static List<JApiCmpArchive> own(List<Path> jars) throws IOException {
    List<JApiCmpArchive> own = new ArrayList<>();
    for (Path jar : jars) {
      try (JarFile file = new JarFile(jar.toFile())) {
        if (file.stream().anyMatch(entry -> entry.getName().startsWith("dev/starling/"))) {
          own.add(new JApiCmpArchive(jar.toFile(), "0"));
        }
      }
    }
    return own;
  }
}
