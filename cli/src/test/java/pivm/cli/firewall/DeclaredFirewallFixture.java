package pivm.cli.firewall;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.config.Kind;

/** Two running web servers and a database, whose firewall the tests declare. */
abstract class DeclaredFirewallFixture extends CollectionsFixture {
  static final String DB = "/nodes/pve-1/lxc/203/firewall";
  static final String SQL = "IN ACCEPT -source @tag:web -p tcp -dport 5432";

  @BeforeEach
  void addGuests() {
    for (int i = 1; i <= 3; i++) {
      simulation
          .cluster()
          .addGuest(
              Kind.LXC,
              200 + i,
              i == 2 ? "pve-2" : "pve-1",
              "hostname: %s\ntags: %s\nnet0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:0%d,ip=10.5.0.%<d/24,type=veth\nrootfs: local-lvm:vm-20%<d-disk-0,size=4G\n"
                  .formatted(i == 3 ? "db" : "web-" + i, i == 3 ? "db" : "web", i),
              true);
    }
  }

  static String web(String address, String tag) {
    return existing(
            201,
            "'hostname': 'web-1', 'net0': 'name=eth0,bridge=vmbr0,ip="
                + address
                + "', 'options': {'tags': '"
                + tag
                + "'}")
        + ",\n";
  }

  void database(String firewall) throws IOException {
    guests(web("10.5.0.1/24", "web") + existing(203, "'firewall': " + firewall));
  }

  void cluster(String fields) throws IOException {
    SafeFile.write(
        folder.resolve(ResourceKinds.FIREWALL.path()), "{" + fields.replace('\'', '"') + "}");
  }

  void apply(String... words) {
    applied(
        here()
            .run(
                Stream.concat(Stream.of("apply", "--yes"), Stream.of(words))
                    .toArray(String[]::new)));
  }

  Json call(ApiCall call) {
    try (ClusterManager manager = manager(new Actor.Timer("test"))) {
      return manager.connection().proxmox().call(call);
    }
  }

  void addRule(String path, String rule) {
    ApiCall call = ApiCall.post(path + "/rules");
    for (var one : FirewallRule.parse(rule).parameters().entrySet()) {
      call = call.with(one.getKey(), one.getValue());
    }
    call(call);
  }

  String read(String path) {
    return JsonText.write(call(ApiCall.get(path)));
  }

  List<Step> steps() throws InterruptedException {
    try (ClusterManager manager = manager(new Actor.Timer("test"))) {
      return manager.plan(Request.Reconcile.usual()).planned().plan().steps();
    }
  }
}
