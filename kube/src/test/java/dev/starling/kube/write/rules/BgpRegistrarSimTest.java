package dev.starling.kube.write.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.seeds.Seeded;
import dev.starling.kube.model.ObjectName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/** Several nodes announce each Service by BGP, while nodes die and the server is in trouble. */
class BgpRegistrarSimTest {
  private static final int NODES = 4;
  private static final int SERVICES = 4;
  private static final long QUIET_MILLIS = 72L * 3_600_000;

  private final List<String> story = new ArrayList<>();
  private final SortedMap<String, SimSpeaker> speakers = new TreeMap<>();

  /** The peers of each Service on each living node; none where it is withheld. */
  private final SortedMap<String, SortedMap<ObjectName, OwnedService>> routes = new TreeMap<>();

  private SplittableRandom chance = new SplittableRandom(0);
  private ServerModel server = new ServerModel(chance, story);
  private long nowNanos;
  private int announcements;

  @Seeded(60)
  void eachAnnouncingNodeHasOneObjectOnceAllIsQuiet(long seed) {
    chance = new SplittableRandom(seed);
    server = new ServerModel(chance.split(), story);
    for (int i = 0; i < NODES; i++) {
      toggle("n" + i);
    }
    for (int step = 10 + chance.nextInt(40); step > 0; step--) {
      tell();
      pass(chance.nextInt(chance.nextBoolean() ? 1_000 : 40_000));
      disturb();
    }
    tell();
    server.trouble(ServerModel.Trouble.NONE);
    pass(QUIET_MILLIS);

    String history = "-Dseed=" + seed + "\n" + String.join("\n", story);
    assertThat(server.objects().values())
        .as(history)
        .allMatch(status -> status.name().startsWith("bgp-"))
        .extracting(SeenStatus::told)
        .containsExactlyInAnyOrderElementsOf(announced());
    assertThat(server.needlessApplies()).as(history).isZero();
    assertThat(server.events().values())
        .as(history)
        .hasSizeBetween(announced().isEmpty() ? 0 : 1, announcements)
        .allMatch(event -> event.message().matches("announcing from .* protocol \"bgp\".*"));
    long version = server.version();
    pass(QUIET_MILLIS);
    assertThat(server.version()).as(history).isEqualTo(version);

    speakers.values().forEach(speaker -> speaker.registrar().leave(nowNanos));
    pass(1_000);
    assertThat(server.objects()).as(history).isEmpty();
  }

  private void disturb() {
    String node = "n" + chance.nextInt(NODES);
    List<String> objects = List.copyOf(server.objects().keySet());
    switch (chance.nextInt(6)) {
      case 0 -> toggle(node);
      case 1 -> {
        ServerModel.Trouble[] all = ServerModel.Trouble.values();
        server.trouble(all[chance.nextInt(all.length)]);
      }
      case 2 -> server.trouble(ServerModel.Trouble.NONE);
      case 3 -> objects.stream().findFirst().ifPresent(server::disturb);
      default -> change(node, chance.nextInt(SERVICES));
    }
  }

  private void toggle(String node) {
    SimSpeaker speaker = speakers.get(node);
    if (speaker == null) {
      story.add(node + " starts");
      speakers.put(
          node, new SimSpeaker(node, AnnouncingProtocol.BGP, server, chance.split(), nowNanos));
      routes.put(node, new TreeMap<>());
      for (int i = 0; i < SERVICES; i++) {
        change(node, i);
      }
    } else if (speakers.size() > 1) {
      story.add(node + " dies");
      speaker.die();
      speakers.remove(node);
      routes.remove(node);
    }
  }

  private void change(String node, int service) {
    SortedMap<ObjectName, OwnedService> own = routes.get(node);
    if (own == null) {
      return;
    }
    boolean announced = chance.nextInt(3) > 0;
    OwnedService next =
        announced
            ? new OwnedService(
                "uid",
                List.of("192.0.2.1"),
                World.names("tor" + chance.nextInt(2)),
                new Owner.Node(node, "", ""))
            : World.unowned("");
    OwnedService before = own.put(World.service("s" + service), next);
    announcements += announced && (before == null || !before.owner().is(node)) ? 1 : 0;
    story.add(node + " s" + service + ": " + next);
  }

  private void tell() {
    SortedSet<String> living = new TreeSet<>(speakers.keySet());
    routes.forEach(
        (node, own) ->
            Objects.requireNonNull(speakers.get(node))
                .learn(
                    new Members(living, node.equals(living.getFirst())), new ServiceOwners(own)));
  }

  private List<SeenStatus.Told> announced() {
    List<SeenStatus.Told> all = new ArrayList<>();
    routes.forEach(
        (node, own) ->
            own.forEach(
                (name, service) -> {
                  if (service.owner().is(node)) {
                    all.add(new SeenStatus.Told(name, node, service.interfaces()));
                  }
                }));
    return all;
  }

  private void pass(long millis) {
    long end = nowNanos + World.nanos(millis);
    while (end - nowNanos > 0) {
      nowNanos += Math.min(World.nanos(millis > 1_000_000 ? 60_000 : 20), end - nowNanos);
      speakers.values().forEach(speaker -> speaker.run(nowNanos));
    }
  }
}
