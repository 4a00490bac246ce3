package pivm.simulator.api.firewall;

import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Handler;
import pivm.simulator.settings.Pending;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.FirewallFiles;

/**
 * A firewall file for the duration of a call. Neither a guest's existence, type nor node is
 * checked.
 */
final class OpenFile {
  final Call call;
  final Level level;
  final Ruleset content;
  private final String path;
  private @Nullable Ruleset datacenter;

  OpenFile(Call call, Level level, String path) {
    this.call = call;
    this.level = level;
    this.path = path;
    content =
        new RulesetReader(
                call.cluster(), level.isInClusterFile() ? Level.CLUSTER : level, this::datacenter)
            .read(call.cluster().firewall().read(path));
  }

  static Handler reading(Level level, Function<OpenFile, Object> answer) {
    return call -> answer.apply(open(call, level, "SDN.Audit", "SDN.Allocate"));
  }

  static Handler writing(Level level, Consumer<OpenFile> change) {
    return call -> {
      var file = open(call, level, "SDN.Allocate");
      call.cluster().checkQuorum();
      change.accept(file);
      file.save();
      return null;
    };
  }

  private static OpenFile open(Call call, Level level, String... vnetPrivileges) {
    String path =
        switch (level) {
          case CLUSTER, GROUP -> FirewallFiles.CLUSTER;
          case HOST -> FirewallFiles.node(call.node());
          case VM, CT -> FirewallFiles.guest(call.vmid());
          case VNET -> FirewallFiles.vnet(permittedVnet(call, vnetPrivileges));
        };
    return new OpenFile(call, level, path);
  }

  private static String permittedVnet(Call call, String... privileges) {
    String name = call.need("vnet");
    var vnet = Pending.running(call.cluster().settings(), "vnets").get(name);
    if (vnet == null) {
      throw ApiError.die(
          "invalid vnet specified at /usr/share/perl5/PVE/API2/Firewall/Helpers.pm line 54.");
    }
    call.permissions().checkAny(Names.permissionPath(name, vnet), privileges);
    return name;
  }

  Ruleset datacenter() {
    if (datacenter == null) {
      datacenter = level.isInClusterFile() ? content : open(call, Level.CLUSTER).content;
    }
    return datacenter;
  }

  /** Returns the IP sets of the vnets that the caller may see. */
  Ruleset sdn() {
    return Names.ofVnets(
        call.cluster(), vnet -> call.permissions().mayAny(vnet, "SDN.Audit", "SDN.Allocate"));
  }

  void save() {
    call.cluster().firewall().write(path, content.text());
    call.cluster().changed();
  }
}
