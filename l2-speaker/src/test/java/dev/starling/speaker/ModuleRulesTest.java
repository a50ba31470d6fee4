package dev.starling.speaker;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClass.Predicates;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import dev.starling.speaker.config.Fault;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;

/** Which package may use what. */
@AnalyzeClasses(
    packages = "dev.starling",
    importOptions = {ImportOption.DoNotIncludeTests.class, ModuleRulesTest.WithoutTestJars.class})
final class ModuleRulesTest {
  static final class WithoutTestJars implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("-tests.jar");
    }
  }

  private static final String ELECTION = "dev.starling.election..";
  private static final String ARP_NDP = "dev.starling.arpndp..";
  private static final String FRR = "dev.starling.frr..";
  private static final String IPAM = "dev.starling.ipam..";
  private static final String MEMBERSHIP = "dev.starling.membership..";

  private static final String[] TOOLS = {
    "dev.starling.speaker.cli..", "dev.starling.speaker.doctor..", "dev.starling.speaker.migrate"
  };
  private static final String[] PURE = {
    ELECTION,
    IPAM,
    "dev.starling.arpndp.wire",
    "dev.starling.arpndp.responder",
    "dev.starling.frr.commands",
    "dev.starling.frr.model",
    "dev.starling.frr.state",
    "dev.starling.membership",
    "dev.starling.membership.detect",
    "dev.starling.membership.diagnose",
    "dev.starling.membership.seal",
    "dev.starling.speaker.config..",
    "dev.starling.speaker.core..",
    "dev.starling.speaker.doctor",
    "dev.starling.speaker.json",
    "dev.starling.speaker.keepalived..",
    "dev.starling.speaker.migrate",
    "dev.starling.speaker.plan",
    "dev.starling.speaker.status..",
    "dev.starling.speaker.kube.accept.rules",
    "dev.starling.speaker.kube.assign.json",
    "dev.starling.speaker.kube.deadnode.json",
    "dev.starling.speaker.kube.deadnode.rules",
    "dev.starling.speaker.kube.frrk8s.rules",
    "dev.starling.speaker.kube.inputs..",
    "dev.starling.speaker.kube.model..",
    "dev.starling.speaker.kube.plan..",
    "dev.starling.speaker.kube.writes.."
  };

  /** The root package is no slice: all packages of the core use its events and effects. */
  @ArchTest
  static final ArchRule THE_PACKAGES_OF_THE_CORE_FORM_NO_CYCLE =
      slices().matching("dev.starling.speaker.core.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule ELECTION_KNOWS_ONLY_ITSELF =
      noClasses()
          .that()
          .resideInAPackage(ELECTION)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(ARP_NDP, MEMBERSHIP, "dev.starling.speaker..");

  @ArchTest
  static final ArchRule ARP_AND_NDP_KNOW_ONLY_THEMSELVES =
      noClasses()
          .that()
          .resideInAPackage(ARP_NDP)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(ELECTION, MEMBERSHIP, "dev.starling.speaker..");

  @ArchTest
  static final ArchRule NETFILTER_KNOWS_NEITHER_THE_GROUP_NOR_THE_SPEAKER =
      noClasses()
          .that()
          .resideInAPackage("dev.starling.netfilter..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(MEMBERSHIP, "dev.starling.speaker..");

  @ArchTest
  static final ArchRule MEMBERSHIP_KNOWS_ONLY_ITSELF =
      noClasses()
          .that()
          .resideInAPackage(MEMBERSHIP)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(ELECTION, ARP_NDP, "dev.starling.speaker..");

  @ArchTest
  static final ArchRule FRR_KNOWS_ONLY_ITSELF_AND_THE_ELECTION =
      noClasses()
          .that()
          .resideInAPackage(FRR)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(ARP_NDP, MEMBERSHIP, "dev.starling.speaker..");

  @ArchTest
  static final ArchRule THE_COMMANDS_FOR_FRR_USE_ONLY_THE_LANGUAGE_AND_THE_MODEL =
      pure(
          "dev.starling.frr.commands",
          "dev.starling.frr.commands",
          "dev.starling.frr.model",
          ELECTION);

  @ArchTest
  static final ArchRule THE_CORE_AND_KUBERNETES_KNOW_ONLY_THE_MODEL_AND_STATE_OF_FRR =
      noClasses()
          .that()
          .resideInAnyPackage("dev.starling.speaker.core..", "dev.starling.speaker.kube..")
          .should()
          .dependOnClassesThat(
              Predicates.resideInAPackage(FRR)
                  .and(
                      Predicates.resideOutsideOfPackages(
                          "dev.starling.frr.model", "dev.starling.frr.state")));

  @ArchTest
  static final ArchRule ADDRESS_ASSIGNMENT_USES_ONLY_THE_LANGUAGE_AND_THE_ELECTION =
      pure(IPAM, IPAM, ELECTION, "java.math", "java.net");

  @ArchTest
  static final ArchRule THE_ELECTION_USES_ONLY_THE_LANGUAGE =
      pure(ELECTION, ELECTION, "java.net", "java.nio.charset", "java.security");

  @ArchTest
  static final ArchRule WIRE_AND_RESPONDER_USE_ONLY_THE_LANGUAGE =
      classes()
          .that()
          .resideInAnyPackage("dev.starling.arpndp.wire", "dev.starling.arpndp.responder")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              language(
                  "dev.starling.arpndp.wire",
                  "dev.starling.arpndp.responder",
                  "java.net",
                  "java.nio",
                  "java.util.concurrent.atomic"));

  @ArchTest
  static final ArchRule VIEWS_AND_KEYS_USE_ONLY_THE_LANGUAGE_AND_CRYPTOGRAPHY =
      classes()
          .that()
          .resideInAnyPackage(
              "dev.starling.membership",
              "dev.starling.membership.detect",
              "dev.starling.membership.diagnose",
              "dev.starling.membership.seal")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              language(
                  "dev.starling.membership",
                  "dev.starling.membership.detect",
                  "dev.starling.membership.diagnose",
                  "dev.starling.membership.seal",
                  "java.net",
                  "java.nio",
                  "java.nio.charset",
                  "java.security..",
                  "java.util.concurrent..",
                  "java.util.random",
                  "java.util.regex",
                  "javax.crypto..",
                  "org.bouncycastle.crypto.."));

  @ArchTest
  static final ArchRule THE_CONFIGURATION_USES_ONLY_THE_LANGUAGE_AND_YAML =
      pure(
          "dev.starling.speaker.config..",
          "dev.starling.speaker.config..",
          "dev.starling.frr.model",
          "dev.starling.speaker.core.bgp.plan",
          "dev.starling.speaker.core.address",
          "dev.starling.speaker.core.balance",
          "dev.starling.speaker.core.health",
          "dev.starling.speaker.core.placement",
          "dev.starling.speaker.core.provider",
          "dev.starling.speaker.core.restart",
          "dev.starling.speaker.core.stale",
          "dev.starling.speaker.core.stall",
          "dev.starling.speaker.core.time",
          "dev.starling.speaker.kube.model..",
          "dev.starling.election",
          "java.net",
          "java.nio",
          "java.nio.charset",
          "java.util.regex",
          "java.io",
          "org.snakeyaml.engine..");

  @ArchTest
  static final ArchRule THE_CORE_USES_ONLY_THE_LANGUAGE_AND_PURE_PACKAGES =
      pure(
          "dev.starling.speaker.core..",
          "dev.starling.speaker.core..",
          "dev.starling.frr.model",
          "dev.starling.election",
          "dev.starling.arpndp.wire",
          "dev.starling.arpndp.responder",
          "dev.starling.membership",
          "java.net",
          "java.nio",
          "java.nio.charset",
          "java.util.regex");

  @ArchTest
  static final ArchRule THE_MODEL_OF_KUBERNETES_USES_ONLY_THE_LANGUAGE_AND_THE_ELECTION =
      pure(
          "dev.starling.speaker.kube.model..",
          "dev.starling.speaker.kube.model..",
          "dev.starling.election",
          "dev.starling.frr.model",
          "java.net",
          "java.nio.charset");

  @ArchTest
  static final ArchRule THE_PLANNER_FOR_KUBERNETES_USES_ONLY_THE_LANGUAGE_AND_PURE_PACKAGES =
      pure(
          "dev.starling.speaker.kube.plan..",
          "dev.starling.speaker.kube.plan..",
          "java.math",
          "java.net",
          "java.util.regex",
          "dev.starling.speaker.kube.model..",
          "dev.starling.speaker.kube.writes..",
          "dev.starling.speaker.core..",
          "dev.starling.frr.model",
          "dev.starling.election");

  @ArchTest
  static final ArchRule UNTYPED_JSON_USES_ONLY_THE_LANGUAGE_AND_JACKSON =
      pure(
          "dev.starling.speaker.json",
          "dev.starling.speaker.json",
          "tools.jackson.core..",
          "java.io");

  @ArchTest
  static final ArchRule THE_INPUTS_OF_KUBERNETES_USE_ONLY_THE_LANGUAGE_THE_MODEL_AND_JSON =
      pure(
          "dev.starling.speaker.kube.inputs..",
          "dev.starling.speaker.kube.inputs..",
          "dev.starling.speaker.kube.model..",
          "dev.starling.election",
          "dev.starling.speaker.json",
          "tools.jackson.core..",
          "java.io",
          "java.nio",
          "java.nio.charset",
          "java.security");

  @ArchTest
  static final ArchRule THE_WRITES_TO_KUBERNETES_USE_ONLY_THE_LANGUAGE_AND_THE_MODEL =
      pure(
          "dev.starling.speaker.kube.writes..",
          "dev.starling.speaker.kube.writes..",
          "dev.starling.speaker.kube.model..",
          "dev.starling.speaker.core.time",
          "dev.starling.arpndp.responder",
          "java.nio.charset",
          "java.security");

  @ArchTest
  static final ArchRule PURE_PACKAGES_READ_NO_CLOCK_NO_CHANCE_AND_NO_SURROUNDINGS =
      noClasses()
          .that()
          .resideInAnyPackage(PURE)
          .should()
          .callMethodWhere(
              target(owner(Predicates.type(System.class)))
                  .and(
                      target(
                          nameMatching(
                              "nanoTime|currentTimeMillis|getenv|getProperty|setProperty|exit"))))
          .orShould()
          .callMethodWhere(
              target(nameMatching("now|sleep|randomUUID|parkNanos"))
                  .and(target(owner(Predicates.resideInAPackage("java..")))))
          .orShould()
          .dependOnClassesThat()
          .haveNameMatching("java\\.lang\\.Thread|java\\.security\\.SecureRandom");

  @ArchTest
  static final ArchRule ONLY_PCAP_SEES_PCAP4J =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "dev.starling.arpndp.pcap..",
              "dev.starling.arpndp.libc",
              "dev.starling.speaker.serve.systemd")
          .and()
          .haveNameNotMatching("dev\\.starling\\.arpndp\\.(net)?link\\.(Netlink|Echo|Raw)Socket.*")
          .and()
          .haveNameNotMatching("dev\\.starling\\.arpndp\\.link\\.Offloads.*")
          .and()
          .haveNameNotMatching(
              "dev\\.starling\\.speaker\\.jvm\\.(KernelAlarm|PortDescriptor|SocketCalls|BatchSocket).*")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.pcap4j..", "com.sun.jna..");

  @ArchTest
  static final ArchRule ONLY_THE_DNS_CHECK_SEES_MINIDNS =
      noClasses()
          .that()
          .haveNameNotMatching("dev\\.starling\\.speaker\\.apps\\.health\\.DnsQuery.*")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.minidns..");

  @ArchTest
  static final ArchRule ONLY_JGROUPS_SEES_JGROUPS =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.starling.membership.jgroups..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.jgroups..");

  @ArchTest
  static final ArchRule ONLY_KUBE_SEES_FABRIC8 =
      noClasses()
          .that()
          .resideOutsideOfPackages("dev.starling.speaker.kube", "dev.starling.speaker.kube.client")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.fabric8..", "tools.jackson.databind..");

  @ArchTest
  static final ArchRule ONLY_METRICS_AND_HTTP_SEE_MICROMETER =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "dev.starling.speaker.serve.metrics..", "dev.starling.speaker.serve.http..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.micrometer..", "io.prometheus..");

  /** Each of these writes the text to the log or to the control socket, and nowhere else. */
  @ArchTest
  static final ArchRule ONLY_THE_LOG_AND_THE_CONTROL_SOCKET_GET_PRIVATE_TEXT =
      noClasses()
          .that()
          .haveNameNotMatching(
              ".*\\.(ConfigReloader|ControlSocket|FirstKey|HealthMonitor|Invocation|Json"
                  + "|Startup|Webhooks)")
          .should()
          .accessTargetWhere(
              JavaAccess.Predicates.target(nameMatching("reveal"))
                  .and(JavaAccess.Predicates.targetOwner(Predicates.resideOutsideOfPackage(FRR))));

  /** A fault quotes the settings file, so the daemon takes it as a private text. */
  @ArchTest
  static final ArchRule THE_DAEMON_QUOTES_NO_FAULT =
      noClasses()
          .that()
          .resideInAnyPackage(
              "dev.starling.speaker.app..",
              "dev.starling.speaker.report..",
              "dev.starling.speaker.serve..",
              "dev.starling.speaker.source..")
          .should()
          .accessTargetWhere(
              JavaAccess.Predicates.targetOwner(Predicates.type(Fault.class))
                  .and(JavaAccess.Predicates.target(nameMatching("text|path|problem|remedy"))));

  @ArchTest
  static final ArchRule ONLY_THE_LOG_SEES_LOGBACK =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.starling.speaker.serve.log..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("ch.qos.logback..");

  @ArchTest
  static final ArchRule ONLY_THE_COMMAND_LINE_SEES_PICOCLI =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.starling.speaker.cli..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("picocli..");

  /**
   * A facade such as {@code core.Speaker} shares a package with the types that its subpackages use.
   * Such a family counts as one package here.
   */
  @ArchTest
  static final ArchRule PACKAGES_FORM_NO_CYCLES =
      slices().assignedFrom(new PackageFamilies()).should().beFreeOfCycles();

  @ArchTest
  static final ArchRule OWNERSHIP_DOES_NOT_KNOW_HOW_AN_IP_IS_ANNOUNCED =
      noClasses()
          .that()
          .resideInAPackage("dev.starling.speaker.core.ownership")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("dev.starling.speaker.core.l2", ARP_NDP);

  @ArchTest
  static final ArchRule ONLY_THE_ENTRY_POINT_USES_THE_WIRING =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.starling.speaker.app")
          .and()
          .doNotHaveSimpleName("Main")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("dev.starling.speaker.app");

  /** The poms keep the tools from the daemon; this keeps the daemon from the tools. */
  @ArchTest
  static final ArchRule ONLY_THE_ENTRY_POINTS_USE_THE_COMMAND_LINE =
      noClasses()
          .that()
          .resideOutsideOfPackages(TOOLS)
          .and()
          .haveNameNotMatching(".*\\.(Main|SpeakerRun)")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(TOOLS);

  @ArchTest
  static final ArchRule PLAN_SOURCES_DO_NOT_REACH_THE_LINK_THREAD =
      noClasses()
          .that()
          .resideInAPackage("dev.starling.speaker.source..")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(".*\\.link\\.(LinkWorker|Ports?|PortTable)");

  /** Jackson's exceptions are unchecked, and must not pass a caller that expects bad input. */
  @ArchTest
  static final ArchRule WHOEVER_OPENS_A_JSON_PARSER_CATCHES_ITS_EXCEPTIONS =
      noClasses()
          .should()
          .callMethodWhere(
              DescribedPredicate.describe(
                  "a JSON parser is opened without a catch of JacksonException",
                  call ->
                      call.getName().equals("createParser")
                          && call.getContainingTryBlocks().stream()
                              .flatMap(block -> block.getCaughtThrowables().stream())
                              .noneMatch(caught -> caught.isEquivalentTo(JacksonException.class))));

  private ModuleRulesTest() {}

  private static ArchRule pure(String of, String... allowed) {
    return classes()
        .that()
        .resideInAPackage(of)
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(language(allowed));
  }

  private static String[] language(String... more) {
    String[] language = {
      "java.lang..",
      "java.time..",
      "java.util",
      "java.util.function",
      "java.util.stream",
      "org.jspecify.annotations"
    };
    String[] all = new String[language.length + more.length];
    System.arraycopy(language, 0, all, 0, language.length);
    System.arraycopy(more, 0, all, language.length, more.length);
    return all;
  }

  private static final class PackageFamilies implements SliceAssignment {
    private static final Pattern PART =
        Pattern.compile(
            "(?<=speaker\\.cli|speaker\\.config|speaker\\.core|membership\\.jgroups)\\..*");

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      return SliceIdentifier.of(PART.matcher(type.getPackageName()).replaceFirst(""));
    }

    @Override
    public String getDescription() {
      return "packages";
    }
  }
}
