package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.answers.cluster.TaskReport;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.Inventory;
import pivm.proxmox.json.Json;
import pivm.server.service.AccessRefused;
import pivm.server.service.ClusterService;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.LoggedInUser;
import pivm.server.service.Overview;
import pivm.server.service.PageRequest;
import pivm.server.socket.Asker;
import pivm.server.socket.SocketCaller;
import pivm.simulator.Simulation;

/** Whoever takes over the process that listens holds its end of the socket, and nothing else. */
class TakenOverTest {
  @TempDir Path folder;

  /** Something of every type that calls take. */
  private static Object some(Class<?> type, LoggedInUser visitor) {
    if (type == LoggedInUser.class) {
      return visitor;
    }
    if (type == PageRequest.class) {
      return new PageRequest(Action.POWER_OFF, 100);
    }
    if (type == List.class) {
      return List.of();
    }
    if (type == EntryEditRequest.class) {
      return new EntryEditRequest(EntryEditRequest.Kind.AS_IT_RUNS, 100, List.of(), "");
    }
    if (type.isEnum()) {
      return type.getEnumConstants()[0];
    }
    if (type == int.class) {
      return 100;
    }
    if (type == SortedSet.class) {
      return new TreeSet<Integer>();
    }
    return type == boolean.class ? true : type == String.class ? "4h" : Json.Null.NULL;
  }

  @Test
  void noCallTellsOrDoesAnythingWithoutAPersonsOwnTicket() throws Exception {
    try (var site = new Site(folder, "", Simulation.Options.standard().withGuests(2), false)) {
      ClusterService taken = SocketCaller.of(folder.resolve("s"), ClusterService.class);
      site.simulation
          .cluster()
          .change(cluster -> cluster.access().addUser("mara@pve").password("mara"));
      LoggedInUser mara =
          Objects.requireNonNull(taken.login("mara@pve", "mara", "").visitor(), "she is let in");
      var tickets = new ArrayList<>(List.of("", "guessed", "PVE:root@pam:6A000000::guessed"));
      tickets.add(mara.ticket());
      assertThat(assertRefused(taken, ClusterService.class, tickets)).isGreaterThan(24);
      assertThat(site.runs(100)).isTrue();
    }
  }

  @Test
  void onlyListedAnswersAreGivenAndOnlyToAPerson() throws Exception {
    try (var site = new Site(folder, "", Simulation.Options.standard().withGuests(2), false)) {
      ClusterService taken = site.service();
      site.simulation
          .cluster()
          .change(cluster -> cluster.access().addUser("mara@pve").password("mara"));
      var mara =
          new Asker(taken, Objects.requireNonNull(taken.login("mara@pve", "mara", "").visitor()));

      assertThatThrownBy(
              () -> new Asker(taken, new LoggedInUser("root@pam", "guessed")).ask(Overview.class))
          .isInstanceOf(AccessRefused.class);
      assertThatThrownBy(() -> mara.ask(TaskReport.class, false)).isInstanceOf(AccessRefused.class);
      for (Class<? extends Record> other : List.of(Inventory.class, TaskReport.Log.class)) {
        assertThatThrownBy(() -> mara.ask(other)).isInstanceOf(IllegalStateException.class);
      }
    }
  }

  /** Returns the number of calls that were tried, including those of the service's parts. */
  private static int assertRefused(Object service, Class<?> api, List<String> tickets)
      throws Exception {
    int calls = 0;
    for (Method call : api.getMethods()) {
      if (call.getParameterCount() == 0 && call.getReturnType().isInterface()) {
        calls += assertRefused(call.invoke(service), call.getReturnType(), tickets);
      } else if (List.of(call.getParameterTypes()).contains(LoggedInUser.class)) {
        for (String ticket : tickets) {
          var forged = new LoggedInUser("root@pam", ticket);
          Object[] given =
              List.of(call.getParameterTypes()).stream().map(type -> some(type, forged)).toArray();
          Throwable thrown = catchThrowable(() -> call.invoke(service, given));
          assertThat(thrown).as(call + " " + ticket).isInstanceOf(InvocationTargetException.class);
          assertThat(thrown.getCause()).as(call.getName()).isInstanceOf(AccessRefused.class);
        }
        calls++;
      }
    }
    return calls;
  }
}
