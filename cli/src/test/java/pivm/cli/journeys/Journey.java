package pivm.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/** Logs in before each journey, has the steps that several take, and cleans up afterwards. */
@ResourceLock("the real cluster")
abstract class Journey {

  Laptop laptop;
  Node node;

  /** Root's own connection, to see what happened without asking PIVM. */
  Proxmox api;

  private final List<Executable> cleanups = new ArrayList<>();
  private int firstVmid;
  private int guests;

  @BeforeEach
  void logIn(@TempDir Path home, TestInfo test) throws Exception {
    List.of(
            "ENDPOINT",
            "NODE",
            "VMIDS",
            "PASSWORD",
            "ADDRESS",
            "GATEWAY",
            "CT_STORAGE",
            "VM_STORAGE")
        .forEach(Variables::need);
    Path transcripts = Files.createDirectories(Path.of("target", "journeys"));
    laptop =
        new Laptop(
            home, transcripts.resolve(test.getTestMethod().orElseThrow().getName() + ".log"));
    node = new Node(laptop, URI.create(Variables.need("ENDPOINT")));
    api = node.api();
    afterwards(() -> api.close());
    claimNames();

    type("mkdir ~/.ssh && ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519");
    type("pivm init --storage $CT_STORAGE");
    type(
        "pivm login $ENDPOINT --folder . --ssh "
            + node.login()
            + " --fingerprint "
            + node.fingerprint());
    afterwards(() -> type("pivm logout"));
  }

  private void claimNames() throws Exception {
    String[] range = Variables.need("VMIDS").split("-", 2);
    firstVmid = Integer.parseInt(range[0]);
    assertThat(Integer.parseInt(range[1]) - firstVmid + 1)
        .as("VMIDs")
        .isGreaterThanOrEqualTo(Belongings.VMIDS);
    assertThat(new Belongings(api, firstVmid).all())
        .as("what has the journeys' VMIDs or names; remove it first")
        .isEmpty();
    long began = Long.parseLong(node.run("mkdir " + Node.FOLDER + "; date +%s"));
    afterwards(() -> {
      var belongings = new Belongings(api, firstVmid);
      belongings.remove(began);
      assertThat(belongings.all()).as("what couldn't be removed").isEmpty();
      node.run("rm -rf " + Node.FOLDER);
    });
    laptop.export("FOLDER", Node.FOLDER);
    // For the guests that PIVM makes for itself.
    String spare = Integer.toString(firstVmid + Belongings.VMIDS / 2);
    laptop.export("PIVM_PROXMOX_FIRST_VMID", spare);
    laptop.export("PIVM_REHEARSAL_FIRST_VMID", spare);
  }

  @AfterEach
  void cleanUp() {
    assertAll("cleaning up", cleanups.reversed());
  }

  /** Runs after the journey, even if that fails, and before what was registered earlier. */
  void afterwards(Executable cleanup) {
    cleanups.add(cleanup);
  }

  String type(String command) throws Exception {
    return laptop.type(command);
  }

  /**
   * Makes a token for a timer or the git agent, which don't use a person's login.
   *
   * @return the options that connect with it
   */
  String ownToken(String morePrivileges) throws Exception {
    String connection = " --endpoint $ENDPOINT --fingerprint " + node.fingerprint();
    type(
        "umask 077; pivm setup --token-only --token-name journey --yes"
            + morePrivileges
            + connection
            + " >~/tokens");
    for (String use : List.of("look", "change")) {
      afterwards(() -> api.call(ApiCall.delete("/access/users/pivm@pve/token/journey-" + use)));
    }
    type("umask 077; grep PIVM_TOKEN= ~/tokens | tail -1 | cut -d\\' -f2 >~/token");
    return " --token file:$HOME/token" + connection;
  }

  /** Sets the next VMID and address aside. In commands, they are {@code $VMID} and {@code $IP}. */
  Guest next(String name, String user) {
    int index = guests++;
    // A hold would outlast its guest, and bind the next journey's guest of the same name.
    afterwards(() -> type("pivm guest release " + (firstVmid + index)));
    String cidr =
        Pattern.compile("\\d+(?=/)")
            .matcher(Variables.need("ADDRESS"))
            .replaceFirst(last -> Integer.toString(Integer.parseInt(last.group()) + index));
    laptop.export("VMID", Integer.toString(firstVmid + index));
    laptop.export("IP", cidr);
    return new Guest(laptop, firstVmid + index, name, cidr, user);
  }

  /** Adds a container, and waits for its login. */
  Guest container(String name, String... fields) throws Exception {
    Variables.need("CT_TEMPLATE");
    Guest guest = next(name, "root");
    type(
        "pivm guest add $VMID hostname="
            + name
            + " --image $CT_TEMPLATE node=$NODE storage=$CT_STORAGE:2 net0.ip=$IP net0.gw=$GATEWAY "
            + String.join(" ", fields));
    return guest.booted();
  }

  /** Adds a VM from the cloud image, with 512 MiB and a 3 GiB disk, and waits for its login. */
  Guest vm(String name, String... fields) throws Exception {
    return addVm(name, fields).booted();
  }

  Guest addVm(String name, String... fields) throws Exception {
    Variables.need("IMPORT");
    Guest guest = next(name, "admin");
    type(
        "pivm guest add $VMID hostname="
            + name
            + " --vm --image $IMPORT node=$NODE storage=$VM_STORAGE:3 memory=512 agent=1 ciupgrade=0"
            + " cloud_init.ipconfig0=ip=$IP,gw=$GATEWAY $VM_FIELDS "
            + String.join(" ", fields));
    return guest;
  }

  /** Adds the storage {@code journey-folder} on the node. */
  void addFolder(String content) throws Exception {
    type(
        "pivm storage add journey-folder type=dir path=$FOLDER/storage nodes=$NODE content="
            + content
            + " --apply");
  }

  /** Adds the storage {@code journey-server}, with a new encryption key. */
  void addBackupServer() throws Exception {
    List.of("PBS", "PBS_SECRET").forEach(Variables::need);
    node.run("proxmox-backup-client key create " + Node.FOLDER + "/pbs.key --kdf none");
    laptop.export("PBS_KEY", node.run("cat " + Node.FOLDER + "/pbs.key"));
    type(
        "pivm storage add journey-server type=pbs $PBS content=backup password=env:PBS_SECRET encryption-key=env:PBS_KEY --apply");
  }

  /** Returns the call that reads a path of the node. */
  static ApiCall onNode(String path) {
    return ApiCall.get("/nodes/" + Variables.need("NODE") + path);
  }

  List<Json.Obj> backups(Guest guest, String storage) {
    return api.call(
            onNode("/storage/" + storage + "/content")
                .with("content", "backup")
                .with("vmid", guest.vmid()))
        .objects();
  }

  /** Returns the volume of a guest's only backup on a storage. */
  String backup(Guest guest, String storage) {
    List<Json.Obj> backups = backups(guest, storage);
    assertThat(backups).hasSize(1);
    return backups.getFirst().text("volid", "");
  }

  List<Json.Obj> allGuests() {
    return api.call(ApiCall.get("/cluster/resources").with("type", "vm")).objects();
  }

  /** Skips the journey if the node has guests already, which it would disturb. */
  void needEmptyNode() {
    assumeTrue(
        api.call(onNode("/qemu")).objects().isEmpty()
            && api.call(onNode("/lxc")).objects().isEmpty(),
        "the node has other guests");
  }
}
