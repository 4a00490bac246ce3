package pivm.server.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manager.Request;
import pivm.server.service.AccessRefused;
import pivm.server.service.PageRequest;
import pivm.server.service.PageRequest.Verb;

class PageRequestsTest {

  @ParameterizedTest
  @EnumSource
  void everyActionOfThePageIsOneOfTheEngine(Verb verb) {
    String detail = verb.detail() == PageRequest.Detail.BACKUP ? "" : "before";
    assertThat(PageRequests.request(new PageRequest(verb, "100", detail))).isNotNull();
    assertThat(new PageRequest(verb, "100", "").heading("web-1")).isNotEmpty();
  }

  @Test
  void aSnapshotNeedsAGuestAndAName() {
    assertThat(PageRequests.request(new PageRequest(Verb.SNAPSHOT, "100", "before")))
        .isEqualTo(
            new Request.Act(
                new TreeSet<>(List.of(100)), new GuestActionPlanner.Snapshot("before", "")));
    assertThatThrownBy(() -> PageRequests.request(new PageRequest(Verb.SNAPSHOT, "100", "1 a")))
        .isInstanceOf(AccessRefused.class)
        .hasMessageContaining("A snapshot name must have 2 to 40 letters");
    assertThatThrownBy(() -> PageRequests.request(new PageRequest(Verb.START, "", "")))
        .isInstanceOf(AccessRefused.class);
  }
}
