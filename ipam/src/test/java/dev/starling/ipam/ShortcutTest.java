package dev.starling.ipam;

import static dev.starling.ipam.Draft.service;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.Service;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scripted races for one IP, which is given twice only with a shortcut. */
class ShortcutTest {
  private final ApiServerModel server = new ApiServerModel();
  private final Draft first = service("first");
  private final Draft second = service("second").requesting("10.0.0.1");
  private final List<Request> delayed = new ArrayList<>();

  @BeforeEach
  void createFirst() {
    server.pools(TestPools.pool("lan", "10.0.0.1"));
    server.create(first);
  }

  private Watcher leader() {
    return new Watcher(server, AllocatorRole.LEADER, 0, /* remembering= */ false);
  }

  /** Runs an allocator whose watch hangs, and whose requests of one kind are delayed. */
  private void run(Watcher speaker, Shortcut shortcut, Class<? extends Request> slow) {
    for (int round = 0; round < 30; round++) {
      for (Call call : speaker.allocator.poll(0)) {
        if (slow.isInstance(call.request())) {
          delayed.add(call.request());
        } else {
          Reply reply = shortcut.serve(server, speaker, call.request());
          speaker.allocator.accept(new AllocatorInput.Answered(call.id(), reply), 0);
        }
      }
    }
  }

  private void assignSecondAndLandTheDelayed() {
    server.create(second);
    leader().runUntil(0, 1, server::serve);
    delayed.forEach(server::serve);
  }

  private void assertGivenTwiceOnlyWith(Shortcut shortcut) {
    assertThat(server.list()).flatMap(Service::ips).hasSize(shortcut == Shortcut.NONE ? 1 : 2);
  }

  @ParameterizedTest
  @EnumSource(
      names = {"NONE", "OVERWRITE_OF_THE_OWN_ENTRY_WITHOUT_A_READ", "HOLDERS_READ_FROM_THE_CACHE"})
  void onlyAFreshReadKeepsTheEntryOfAWriteThatIsUnderWay(Shortcut shortcut) {
    Watcher stale = leader();
    server.touch(first);
    run(leader(), Shortcut.NONE, Request.WriteStatus.class);
    run(stale, shortcut, Request.Post.class);
    assignSecondAndLandTheDelayed();
    assertGivenTwiceOnlyWith(shortcut);
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "REUSE_OF_THE_OWN_ENTRY_AT_ANOTHER_VERSION"})
  void anEntryProtectsOnlyAWriteAtItsVersion(Shortcut shortcut) {
    run(leader(), Shortcut.NONE, Request.WriteStatus.class);
    server.touch(first);
    run(leader(), shortcut, Request.WriteStatus.class);
    assignSecondAndLandTheDelayed();
    assertGivenTwiceOnlyWith(shortcut);
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "UNCONDITIONAL_DELETE_OF_THE_CLAIM"})
  void aLateDeletionSparesAClaimThatIsInUseAgain(Shortcut shortcut) {
    Watcher old = leader();
    old.runUntil(0, 1, server::serve);
    server.delete(first.key());
    old.watchServices(Integer.MAX_VALUE, 0);
    run(old, Shortcut.NONE, Request.DeleteClaim.class);
    server.create(service("third"));
    Watcher stale = leader();
    server.create(second);
    leader().runUntil(0, 1, server::serve);
    delayed.forEach(request -> shortcut.serve(server, old, request));
    run(stale, Shortcut.NONE, Request.Post.class);
    assertGivenTwiceOnlyWith(shortcut);
  }
}
