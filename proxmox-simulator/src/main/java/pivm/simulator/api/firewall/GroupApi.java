package pivm.simulator.api.firewall;

import pivm.simulator.api.call.Router;
import pivm.simulator.state.FirewallFiles;

/**
 * Security groups. Renaming one updates the rules of the cluster, nodes and guests, but not of
 * vnets.
 */
final class GroupApi {
  private GroupApi() {}

  static void register(Router router) {
    var level = Level.CLUSTER;
    String all = level.path + "/groups";
    router.get(all, OpenFile.reading(level, file -> Rows.withDigest(file.content.groups.list())));
    router.post(all, OpenFile.writing(level, GroupApi::createOrRename));
    router.delete(
        Level.GROUP.path, OpenFile.writing(level, file -> file.content.groups.delete(file.call)));
  }

  private static void createOrRename(OpenFile file) {
    var call = file.call;
    file.content.groups.createOrRename(call);
    if (call.has("rename") && !call.need("rename").equals(call.need("group"))) {
      call.cluster()
          .nodes()
          .forEach(
              node -> renameIn(new OpenFile(call, Level.HOST, FirewallFiles.node(node.name()))));
      call.cluster()
          .guests()
          .forEach(
              guest -> renameIn(new OpenFile(call, Level.VM, FirewallFiles.guest(guest.vmid()))));
      renameIn(file);
    }
  }

  private static void renameIn(OpenFile file) {
    for (var rule : file.content.rules) {
      if ("group".equals(rule.text("type"))
          && file.call.need("rename").equals(rule.text("action"))) {
        rule.put("action", file.call.need("group"));
      }
    }
    file.save();
  }
}
