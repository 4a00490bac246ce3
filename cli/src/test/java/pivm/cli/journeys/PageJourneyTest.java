package pivm.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.proxmox.ApiCall;
import pivm.server.PageForm;
import pivm.server.Visitor;

/** What the web page says it has done is so inside the guest, and in Proxmox's own logs. */
class PageJourneyTest extends Journey {
  private Running server;
  private Visitor root;

  @BeforeEach
  void serve() throws Exception {
    startServer();
    afterwards(() -> server.close());
  }

  private void startServer() throws Exception {
    server = laptop.start("pivm serve", "sh", "-c", "exec pivm serve --listen 127.0.0.1:0");
    String address = server.await("http://127\\.0\\.0\\.1:\\d+");
    root = new Visitor(() -> address);
    assertThat(root.login("root@pam", Variables.need("PASSWORD")).statusCode()).isEqualTo(303);
  }

  private String text(String path) throws Exception {
    return words(root.get(path));
  }

  private static String words(HttpResponse<String> page) {
    return page.body().replaceAll("(<[^>]*>|\\s)+", " ");
  }

  private PageForm form(String path) throws Exception {
    return PageForm.of(root.get(path).body(), path);
  }

  private void apply(PageForm form) throws Exception {
    follow(PageForm.of(form.send(root).body(), "/apply").send(root));
  }

  private void press(String action, Guest guest, String detail) throws Exception {
    String plan = "/plan?do=%s&of=%d&with=%s".formatted(action, guest.vmid(), detail);
    follow(root.post("/apply", root.answers(plan)));
  }

  private void follow(HttpResponse<String> begun) throws Exception {
    assertThat(begun.headers().firstValue("Location")).as(words(begun)).hasValue("/run");
    Await.until("the run ends", () -> !text("/run").contains("The run continues"));
    assertThat(text("/run")).contains("All steps are done");
  }

  private Guest newContainer() throws Exception {
    Guest guest = next("journey-wiki", "root");
    apply(
        form("/new")
            .type("of", Integer.toString(guest.vmid()))
            .type("hostname", guest.name())
            .choose("template", Variables.need("CT_TEMPLATE"))
            .choose("storage", Variables.need("CT_STORAGE"))
            .choose("bridge", "vmbr0")
            .type("disk", "2")
            .type("address", guest.cidr())
            .type("gateway", Variables.need("GATEWAY"))
            .type("key", type("cat ~/.ssh/id_ed25519.pub").strip()));
    return guest.booted();
  }

  @Test
  void aNewGuestGrowsAndGetsItsDataBack() throws Exception {
    Guest wiki = newContainer();
    String data = wiki.writeData();
    press("snapshot", wiki, "good");
    wiki.writeData();
    press("roll-back", wiki, "good");
    assertThat(wiki.booted().data()).isEqualTo(data);

    press("back-up", wiki, "local");
    String backup = backup(wiki, "local");
    wiki.writeData();
    press("restore", wiki, backup);
    apply(
        form("/guests/" + wiki.vmid() + "/edit")
            .type("f.storage", Variables.need("CT_STORAGE") + ":3"));
    press("start", wiki, "");
    assertThat(wiki.booted().data()).isEqualTo(data);
    assertThat(wiki.run("df -BG --output=size /")).endsWith(" 3G");
  }

  @Test
  void changesInProxmoxKeepTheirAuthorAfterARestart() throws Exception {
    Guest wiki = newContainer();
    // It exits with 5 if Proxmox's logs are incomplete.
    laptop.attempt("pivm changes");
    api.call(ApiCall.put(onNode("/lxc/" + wiki.vmid() + "/config").path()).with("swap", 777));
    api.call(ApiCall.post("/access/users").with("userid", "journey-anna@pve"));
    afterwards(() -> api.call(ApiCall.delete("/access/users/journey-anna@pve")));
    api.call(
        ApiCall.post("/cluster/backup")
            .with("id", "journey-nightly")
            .with("schedule", "03:00")
            .with("storage", "local")
            .with("vmid", wiki.vmid()));
    afterwards(() -> api.call(ApiCall.delete("/cluster/backup/journey-nightly")));
    laptop.attempt("pivm changes");

    server.close();
    server.ended();
    startServer();

    Await.until("the changes are read", () -> !text("/history").contains("still loading"));
    for (String changed : List.of("777", "journey-anna", "journey-nightly")) {
      assertThat(text("/history?q=" + changed))
          .containsPattern("Proxmox , (probably )?root@pam")
          .contains(changed);
    }
    assertThat(text("/history?q=journey-wiki")).contains("PIVM , root@pam created");
  }
}
