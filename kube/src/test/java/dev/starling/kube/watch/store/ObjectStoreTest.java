package dev.starling.kube.watch.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ObjectList;
import dev.starling.kube.client.json.ReadFault;
import dev.starling.kube.model.ObjectName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectStoreTest {
  private static final ObjectName USER = new ObjectName("", "user");

  private final ReentrantLock lock = new ReentrantLock();
  private final Set<String> unused = new TreeSet<>(List.of("spare"));
  private final ObjectStore<String> store =
      new ObjectStore<>(
          "things", 1_000, it -> unused.contains(it) ? USER : null, lock, lock.newCondition());

  @Test
  void aListReplacesEverythingAndIsNewsOnlyIfItDiffers() {
    assertThat(store.isListed()).isFalse();
    replace("5", List.of(object("a", 1, "x"), object("b", 2, "y"), object("unused", 3, null)));
    assertThat(store.isListed()).isTrue();
    assertThat(store.pollFresh()).isTrue();
    assertThat(contents()).isEqualTo("{a=x, b=y}");

    replace("6", List.of(object("a", 4, "x"), object("b", 5, "y")));
    assertThat(store.pollFresh()).isFalse();
    replace("7", List.of(object("a", 4, "x")));
    assertThat(store.pollFresh()).isTrue();
    replace("8", List.of(object("a", 8, "z")));
    assertThat(store.pollFresh()).isTrue();
    assertThat(contents()).isEqualTo("{a=z}");
  }

  @Test
  void anEmptyListIsNewsIfItIsTheFirst() {
    replace("5", List.of());
    assertThat(store.pollFresh()).isTrue();
    replace("6", List.of());
    assertThat(store.pollFresh()).isFalse();
  }

  @Test
  void aChangeOfAnUnusedObjectIsKeptButIsNoNews() {
    unused.add("idle");
    replace("5", List.of(object("a", 1, "spare")));
    store.pollFresh();
    store.changed(object("a", 6, "idle"));
    assertThat(store.pollFresh()).isFalse();
    assertThat(contents()).isEqualTo("{a=idle}");
    store.changed(object("a", 7, "x"));
    assertThat(store.pollFresh()).isTrue();
  }

  @Test
  void aChangeIsNewsOnlyIfWhatIsKeptDiffers() {
    replace("5", List.of(object("a", 1, "x")));
    store.pollFresh();
    store.changed(object("a", 6, "x"));
    assertThat(store.pollFresh()).isFalse();
    store.changed(object("a", 7, "y"));
    assertThat(store.pollFresh()).isTrue();
    store.changed(object("other", 8, null));
    assertThat(store.pollFresh()).isFalse();
    store.changed(object("a", 9, null));
    assertThat(store.pollFresh()).isTrue();
    assertThat(contents()).isEqualTo("{}");
  }

  @Test
  void whatIsOlderThanWhatIsKnownChangesNothing() {
    replace("5", List.of(object("a", 4, "x"), object("b", 2, "y")));
    store.changed(object("a", 4, "old"));
    store.changed(object("a", 3, "old"));
    store.deleted(object("a", 4, "x"));
    store.deleted(object("b", 6, "y"));
    store.changed(object("b", 2, "ghost"));
    store.deleted(object("never", 3, "z"));

    assertThat(contents()).isEqualTo("{a=x}");
  }

  @Test
  void objectsWithoutANumberedVersionAreTakenAsTheyCome() {
    replace("five", List.of(new ApiObject<>(new ObjectName("", "a"), "one", "x")));
    store.changed(new ApiObject<>(new ObjectName("", "a"), "", "y"));
    assertThat(contents()).isEqualTo("{a=y}");
    store.deleted(new ApiObject<>(new ObjectName("", "a"), "x", "y"));
    assertThat(contents()).isEqualTo("{}");
    assertThat(store.doubt(new ObjectList<>(List.of(), "four", ""))).isNull();
  }

  @Test
  void anUnlikelyListIsDoubted() {
    assertThat(store.doubt(new ObjectList<>(List.of(), "1", ""))).isNull();
    replace("5", List.of(object("a", 4, "x")));
    assertThat(store.doubt(new ObjectList<>(List.of(), "6", ""))).contains("none of the 1");
    assertThat(store.doubt(new ObjectList<>(List.of(object("b", 3, null)), "6", "")))
        .contains("none of the 1");
    assertThat(store.doubt(new ObjectList<>(List.of(object("a", 4, "x")), "4", "")))
        .contains("older");
    assertThat(store.doubt(new ObjectList<>(List.of(object("a", 4, "x")), "5", ""))).isNull();
  }

  @Test
  void whatThereIsNoRoomForIsLeftOutAndCounted() {
    List<ApiObject<String>> all =
        IntStream.rangeClosed(0, NamespaceQuotas.OBJECTS_MAX)
            .mapToObj(i -> object("o" + i, 1, "x"))
            .toList();
    replace("5", all);
    assertThat(store.count()).isEqualTo(NamespaceQuotas.OBJECTS_MAX);
    assertThat(store.dropped()).isEqualTo(1);
    store.changed(object("another", 6, "x"));
    assertThat(store.dropped()).isEqualTo(2);
    store.changed(object("o0", 7, "y"));
    store.deleted(object("o1", 8, "x"));
    store.changed(object("another", 9, "x"));
    assertThat(store.dropped()).isEqualTo(2);
  }

  @Test
  void whatIsLeftOutCountsUntilItFitsOrIsGone() {
    replace("5", List.of(sized("a", 1, "x", 700)));
    store.changed(sized("b", 6, "x", 300));
    store.changed(sized("b", 7, "y", 300));
    store.changed(sized("c", 8, "x", 200));
    store.changed(sized("d", 9, "x", 200));
    assertThat(store.leftOut()).isEqualTo(3);
    store.deleted(sized("b", 10, "x", 300));
    store.changed(sized("c", 11, "x", 10));
    store.changed(sized("d", 12, null, 0));
    assertThat(store.leftOut()).isZero();
  }

  @Test
  void aListTellsAnewWhatIsLeftOut() {
    replace("5", List.of(sized("a", 1, "x", 700)));
    store.changed(sized("b", 6, "x", 300));
    assertThat(gathered(List.of(sized("broken off", 7, "x", 800)))).isEmpty();
    assertThat(gathered(List.of(sized("c", 7, "x", 800), sized("d", 7, "x", 800)))).isEmpty();
    assertThat(store.leftOut()).as("until the list is whole").isEqualTo(1);
    replace("8", List.of(sized("a", 1, "x", 700)));
    assertThat(store.leftOut()).isEqualTo(2);
    store.absent();
    assertThat(store.leftOut()).isZero();
  }

  @Test
  void whatIsHeldIsNotDroppedForSomethingNewOfItsNamespace() {
    replace("5", List.of(sized("a", 1, "x", 400), sized("b", 2, "x", 300)));
    store.changed(sized("c", 6, "x", 100));
    assertThat(contents()).isEqualTo("{a=x, b=x}");
    assertThat(store.dropped()).isEqualTo(1);
    store.changed(sized("a", 7, "yy", 600));
    assertThat(contents()).isEqualTo("{a=yy, b=x}");

    List<ApiObject<String>> next =
        List.of(sized("0", 8, "x", 100), sized("a", 7, "yy", 600), sized("b", 2, "x", 300));
    assertThat(gathered(next)).hasSize(3);
    replace("9", next);
    assertThat(contents()).isEqualTo("{a=yy, b=x}");
    assertThat(store.dropped()).isEqualTo(2);
    store.deleted(sized("b", 10, "x", 300));
    store.changed(sized("c", 11, "x", 100));
    assertThat(contents()).isEqualTo("{a=yy, c=x}");
  }

  @Test
  void whatHasGrownBeyondAllRoomIsLeftOutAndNotKeptAsItWas() {
    replace("5", List.of(sized("a", 1, "x", 400), sized("b", 2, "x", 300)));
    store.pollFresh();
    store.changed(sized("a", 6, "xxx", 701));
    assertThat(contents()).isEqualTo("{b=x}");
    assertThat(store.pollFresh()).isTrue();
    store.changed(sized("a", 7, "x", 400));
    assertThat(contents()).isEqualTo("{a=x, b=x}");
  }

  @Test
  void aLongListIsCutWhileItIsRead() {
    replace("5", List.of(sized("a", 1, "x", 400)));
    String equal = new String(new char[] {'x'});
    List<ApiObject<String>> kept =
        gathered(
            List.of(sized("0", 6, "y", 750), sized("1", 6, "z", 1), sized("a", 6, equal, 400)));
    assertThat(kept).extracting(ApiObject::kept).containsExactly("x", "y");
    assertThat(kept.getFirst().kept()).isSameAs("x");
    assertThat(gathered(List.of(sized("0", 6, "y", 750), sized("a", 6, "y", 300)))).hasSize(2);
    assertThat(store.dropped()).isEqualTo(1);
  }

  @Test
  void whatCannotBeTakenIsLeftOut() {
    replace("5", List.of(object("a", 1, "x"), object("b", 2, "y")));
    store.changed(object("a", 6, "x").without(ReadFault.TOO_MANY_LABELS));
    store.changed(ApiObject.unreadable());
    assertThat(contents()).isEqualTo("{b=y}");
    assertThat(store.dropped()).isEqualTo(2);
    assertThat(gathered(List.of(ApiObject.unreadable()))).isEmpty();
    assertThat(store.dropped()).isEqualTo(3);
  }

  @Test
  void aKindThatIsUnknownIsListedAndEmpty() {
    store.absent();
    assertThat(store.isListed()).isTrue();
    assertThat(store.isAbsent()).isTrue();
    assertThat(store.pollFresh()).isTrue();
    store.absent();
    assertThat(store.pollFresh()).isFalse();
    replace("5", List.of());
    assertThat(store.isAbsent()).isFalse();
    assertThat(store.pollFresh()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"aaa", "web-2"})
  void aNamespaceThatFillsTheRoomCrowdsOutItsOwn(String greedy) {
    List<ApiObject<String>> all = new ArrayList<>(List.of(of("web", "w", 1, 100)));
    IntStream.range(0, 9).forEach(i -> all.add(of(greedy, "g" + i, 1, 250)));
    all.sort(Comparator.comparing(ApiObject::name));
    replace("5", gathered(all));
    assertThat(contents()).isEqualTo("{g0=1, g1=1, w=1}");

    store.changed(of(greedy, "g0", 6, 650));
    store.changed(of("web", "w", 7, 110));
    assertThat(contents()).as("grown in a full room").isEqualTo("{g0=6, w=7}");
    store.changed(of("new", "n", 8, 100));
    assertThat(contents()).isEqualTo("{n=8, w=7}");
    assertThat(store.leftOut()).isEqualTo(9);
    assertThat(store.wantsList()).isTrue();
  }

  @Test
  void aListIsWantedOnceThereMayBeRoomForWhatWasLeftOut() {
    replace("5", gathered(List.of(sized("a", 1, "x", 700), sized("b", 2, "x", 800))));
    assertThat(store.wantsList()).isFalse();
    store.deleted(sized("a", 6, "x", 700));
    assertThat(store.wantsList()).isTrue();
    replace("6", gathered(List.of(sized("b", 2, "x", 800))));
    assertThat(store.wantsList()).as("not again and again").isFalse();
  }

  @Test
  void nothingGivesWayInVain() {
    replace("5", List.of(of("a", "a1", 1, 300), of("a", "a2", 1, 100), of("b", "b", 1, 340)));
    store.changed(of("c", "c", 6, 350));
    assertThat(contents()).isEqualTo("{a1=1, a2=1, b=1}");
  }

  @Test
  void whatIsNotInUseDisplacesNothing() {
    replace("5", List.of(of("large", "a", 1, 400), of("large", "b", 1, 300)));
    store.changed(new ApiObject<>(new ObjectName("small", "c"), "6", "spare", 100, null));
    assertThat(contents()).isEqualTo("{a=1, b=1}");
    store.deleted(of("large", "a", 7, 400));
    assertThat(store.leftOut()).as("nor is it missed").isZero();
    assertThat(store.wantsList()).isFalse();
  }

  @Test
  void whatIsNotInUseGivesWayFirstEvenInItsOwnNamespace() {
    List<ApiObject<String>> all =
        List.of(sized("a", 1, "spare", 300), sized("b", 1, "spare", 300), sized("z", 1, "x", 200));
    replace("5", gathered(all));
    assertThat(contents()).isEqualTo("{a=spare, z=x}");
    store.changed(of("small", "c", 6, 300));
    assertThat(contents()).isEqualTo("{c=6, z=x}");
  }

  @Test
  void whatHasComeIntoUseSinceIsHeldLikeAnyOther() {
    replace("5", List.of(sized("a", 1, "spare", 700)));
    unused.clear();
    store.changed(sized("b", 6, "x", 100));
    assertThat(contents()).isEqualTo("{a=spare}");
  }

  @Test
  void aNamespaceThatHasToGiveWayToAListGivesUpWhatIsNewInIt() {
    replace("5", List.of(of("a", "old", 1, 400)));
    replace(
        "7",
        gathered(List.of(of("a", "new", 6, 300), of("a", "old", 1, 400), of("b", "b", 7, 100))));
    assertThat(contents()).isEqualTo("{b=7, old=1}");
  }

  @Test
  void aListIsUrgentOnlyOnceHalfOfTheRoomIsFree() {
    replace("5", List.of(sized("a", 1, "x", 100), sized("b", 1, "x", 600), sized("c", 1, "x", 99)));
    store.deleted(sized("a", 6, "x", 100));
    assertThat(store.wantsListSoon()).isFalse();
    store.deleted(sized("b", 7, "x", 600));
    assertThat(store.wantsListSoon()).isTrue();
  }

  @Test
  void aListIsUrgentFromTheArrivalOfAUserOfWhatWasLeftOutUntilOneHasEnded() {
    List<ApiObject<String>> all = List.of(sized("a", 1, "x", 700), sized("b", 1, "spare", 99));
    List<ApiObject<String>> begunBefore = gathered(all);
    store.userArrived(new ObjectName("", "another"));
    assertThat(store.wantsList()).isFalse();
    store.userArrived(USER);
    replace("5", begunBefore);
    assertThat(store.wantsListSoon()).isTrue();
    gathered(List.of());
    assertThat(store.wantsList()).as("after one that broke off").isTrue();
    replace("6", gathered(all));
    assertThat(store.wantsList()).isFalse();
  }

  @Test
  void eachNameThatIsNewIsTold() {
    List<String> told = new ArrayList<>();
    store.onArrival(name -> told.add(name.name()));
    replace("5", List.of(object("a", 1, "x")));
    replace("6", List.of(object("a", 1, "x"), object("b", 6, "x")));
    store.changed(object("a", 7, "y"));
    store.changed(object("unread", 8, null));
    store.deleted(object("a", 9, "y"));
    store.changed(object("a", 10, "y"));
    assertThat(told).containsExactly("a", "b", "a");
  }

  private List<ApiObject<String>> gathered(List<ApiObject<String>> list) {
    ObjectSink.Draft<String> draft = store.listing();
    list.forEach(draft.add());
    return draft.kept().get();
  }

  private static ApiObject<String> of(String namespace, String name, long version, long bytes) {
    String text = Long.toString(version);
    return new ApiObject<>(new ObjectName(namespace, name), text, text, bytes, null);
  }

  private void replace(String version, List<ApiObject<String>> objects) {
    store.replaced(objects, version);
  }

  private String contents() {
    TreeMap<String, String> all = new TreeMap<>();
    store.forEach((name, object) -> all.put(name.name(), object));
    assertThat(store.count()).isEqualTo(all.size());
    return all.toString();
  }

  private static ApiObject<String> sized(
      String name, long version, @Nullable String kept, long bytes) {
    return new ApiObject<>(new ObjectName("", name), Long.toString(version), kept, bytes, null);
  }

  private static ApiObject<String> object(String name, long version, @Nullable String kept) {
    return new ApiObject<>(new ObjectName("", name), Long.toString(version), kept);
  }
}
