package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.observe.Observer;
import pivm.proxmox.ApiCall;
import pivm.proxmox.files.AtomicFile;
import pivm.proxmox.json.Json;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;

class LogoutTest extends LoginFixture {
  private void assertNothingIsLeft(List<Json> before) {
    assertThat(access()).isEqualTo(before);
    assertThat(home.resolve(".config/pivm")).doesNotExist();
  }

  @Test
  void theLastMachineRemovesWhatAllHaveShared() {
    addAnna("Administrator");
    List<Json> before = access();
    String other = "HOME=" + home.resolve("other");
    done(script(login() + " --also Sys.Modify"));
    done(script(login(), other));
    done(script(login() + " --login anna@pve"));
    assertThat(tokens()).hasSize(4);

    assertThat(done(script("logout"))).contains("it has other tokens");
    assertThat(done(script("guest list", other, "PIVM_ACTOR=assistant"))).contains("wiki");
    done(script("logout", other));
    assertNothingIsLeft(before);
  }

  @Test
  void rootsTokenTakesThePasswordWhereProxmoxDemandsIt() {
    List<Json> before = access();
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.method().equals("DELETE")
                    && request.path().startsWith("/access/users/root@pam/token/")
                    && request.headers().containsKey("authorization")
                ? SimResponse.empty(403, "Permission check failed")
                : answer.apply(request));
    done(script(login()));

    assertThat(done("logout", "simulated\n")).contains("Password of root@pam");
    assertNothingIsLeft(before);

    done(script(login()));
    InProcess.Result unattended = script("logout");

    assertThat(unattended.exit()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(unattended.err()).contains("pveum user token remove root@pam");
    assertThat(tokens()).hasSize(1);
  }

  @Test
  void theTokenOfAKilledWriteIsDeletedToo() throws IOException {
    List<Json> before = access();
    done(script(login()));
    Path token = home.resolve(".config/pivm/token");
    List<Path> drafts = new ArrayList<>();
    AtomicFile.replace(token, Files.readAllBytes(token), drafts::add);
    Files.copy(token, drafts.getFirst());

    done(script("logout"));
    assertNothingIsLeft(before);
  }

  @Test
  void anInstallationNeitherGainsNorLoses() {
    root().call(ApiCall.post("/access/roles").with("roleid", "PIVM").with("privs", "VM.Audit"));
    root()
        .call(
            ApiCall.post("/access/users")
                .with("userid", "pivm@pve")
                .with("comment", "made by pivm setup, with its role"));
    root()
        .call(
            ApiCall.put("/access/acl")
                .with("path", "/")
                .with("users", "pivm@pve")
                .with("roles", "PIVM"));
    root().call(ApiCall.post("/access/users/pivm@pve/token/node").with("privsep", false));
    List<Json> before = access();
    var rights = Observer.rightsOf(root(), "pivm@pve!node");

    done(script(login()));
    assertThat(Observer.rightsOf(root(), "pivm@pve!node")).isEqualTo(rights);
    done(script("logout"));
    assertNothingIsLeft(before);
  }

  @ParameterizedTest
  @CsvSource({"login, false", "login, true", "logout, false"})
  void nothingIsLeftWhicheverAnswerIsLost(String command, boolean again) {
    List<Json> before = access();
    var left = new AtomicInteger();
    Faults faults = Faults.in(simulation.cluster());
    for (int write = 1; faults.history().size() == write - 1; write++) {
      if (command.equals("logout")) {
        done(script(login()));
      }
      left.set(write);
      faults.once(
          call -> call.isWrite() && !call.path().endsWith("/ticket") && left.decrementAndGet() == 0,
          new Fault.LoseAnswer());
      var _ = script(command.equals("login") ? login() : command);
      left.set(0);
      if (again) {
        done(script(login()));
        assertThat(done(script("guest list", "PIVM_ACTOR=assistant"))).contains("wiki");
      }
      done(script("logout --password env:PASSWORD"));
      assertNothingIsLeft(before);
    }
    assertThat(faults.history()).hasSizeGreaterThan(4);
  }

  @Test
  void aRunningRunKeepsItsLoginAndAKilledOneLosesItsLock() {
    done(script(login()));
    done(script("guest hold wiki"));
    String holder =
        "Holder: root@pam!"
            + tokens().getLast()
            + " on laptop, process "
            + ProcessHandle.current().pid()
            + ", mark m1, until ";
    root()
        .call(
            ApiCall.post("/pools")
                .with("poolid", "pivm-lock-1")
                .with("comment", holder + "2999-01-01T00:00:00Z"));
    assertThat(script("logout").exit()).isEqualTo(ExitCode.BLOCKED);

    root()
        .call(
            ApiCall.put("/pools")
                .with("poolid", "pivm-lock-1")
                .with("comment", holder + "2020-01-01T00:00:00Z"));
    assertThat(done(script("logout"))).contains("The pool pivm-lock-holds-");
    assertThat(access().toString()).contains("pivm-lock-holds-").doesNotContain("pivm-lock-1");
  }

  @Test
  void whatAUserMayNotRemoveIsNamed() {
    addAnna("PVEVMAdmin");
    done(script(login()));
    InProcess.Result result = script("logout --login anna@pve --password env:PASSWORD");
    assertThat(result.exit()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(result.err()).contains("pveum user token remove root@pam").contains(tokens());
  }

  @Test
  void aDamagedRecordHidesNoToken() throws IOException {
    done(script(login()));
    Path file = home.resolve(".config/pivm/login.json");
    Files.writeString(file, "{");
    done(script(login()));
    assertThat(tokens()).hasSize(2);

    Files.writeString(file, "{");
    assertThat(done(script("logout"))).contains(tokens());
    assertThat(file.getParent()).doesNotExist();
  }
}
