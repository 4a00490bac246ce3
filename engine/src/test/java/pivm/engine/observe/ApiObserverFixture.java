package pivm.engine.observe;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.testing.FakeProxmox;

/** Prepared responses in the format of Proxmox VE 9.2. */
abstract class ApiObserverFixture {

  static final String NODES =
      """
      {"type":"node","id":"node/pve-a","node":"pve-a","status":"online","maxcpu":8,"cpu":0.05,\
      "maxmem":68719476736,"mem":17179869184,"uptime":3691,"level":""},
      {"type":"node","id":"node/pve-b","node":"pve-b","status":"offline","maxcpu":8,\
      "maxmem":68719476736,"level":""}\
      """;

  static String guest(String type, int vmid, String node, String more) {
    return "{\"type\":\"%s\",\"id\":\"%s/%d\",\"vmid\":%d,\"node\":\"%s\"%s}"
        .formatted(type, type, vmid, vmid, node, more);
  }

  static final String RUNNING =
      ",\"status\":\"running\",\"name\":\"web\",\"maxmem\":805306368,\"mem\":1000,\"uptime\":60,"
          + "\"template\":0,\"pool\":\"p1\",\"tags\":\"b;a\"";

  static FakeProxmox cluster(String... guests) {
    return new FakeProxmox()
        .answering("/version", "{\"version\":\"9.2.11\",\"release\":\"9.2\"}")
        .answering(
            "/cluster/status",
            """
            [{"type":"cluster","id":"cluster","name":"lab","quorate":1,"nodes":2,"version":2},
             {"type":"node","name":"pve-a","online":1,"local":1},
             {"type":"node","name":"pve-b","online":0,"local":0}]\
            """)
        .answering("/cluster/resources", resources(guests))
        .answering("/cluster/resources?type=vm", "[" + String.join(",", guests) + "]")
        .answering("/access/permissions", "{\"/\":{\"VM.Audit\":1,\"Sys.Audit\":1}}")
        .answering("/cluster/options", "{\"mac_prefix\":\"BC:24:11\"}")
        .answering(
            "/storage",
            """
            [{"storage":"local","type":"dir","content":"images,iso","path":"/var/lib/vz"},
             {"storage":"nfs1","type":"nfs","content":"backup","nodes":"pve-b","disable":1,
              "server":"10.0.0.8"}]\
            """)
        .answering("/cluster/ha/resources", "[]")
        .answering("/cluster/ha/rules", "[]")
        .answering("/cluster/replication", "[]")
        .answering("/cluster/backup", "[]")
        .answering("/cluster/tasks", "[]");
  }

  static String resources(String... guests) {
    return "["
        + NODES
        + ",{\"type\":\"pool\",\"id\":\"/pool/p1\",\"pool\":\"p1\"}"
        + ",{\"type\":\"storage\",\"id\":\"storage/pve-a/local\",\"storage\":\"local\","
        + "\"node\":\"pve-a\",\"status\":\"available\",\"plugintype\":\"dir\",\"shared\":0,"
        + "\"content\":\"images,iso,rootdir\",\"maxdisk\":1000,\"disk\":400}"
        + (guests.length == 0 ? "" : "," + String.join(",", guests))
        + "]";
  }

  static Inventory observe(FakeProxmox proxmox, Integer... managed) {
    return Observer.over(proxmox).observe(ObservationRequest.of(set(managed)));
  }

  static SortedSet<Integer> set(Integer... values) {
    return new TreeSet<>(List.of(values));
  }

  static SortedSet<String> set(String... values) {
    return new TreeSet<>(List.of(values));
  }

  static ObservedGuest guest(Inventory inventory, int vmid) {
    ObservedGuest guest = inventory.guest(vmid);
    return requireNonNull(guest, "guest " + vmid);
  }
}
