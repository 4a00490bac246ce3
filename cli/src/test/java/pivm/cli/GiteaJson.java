package pivm.cli;

import pivm.proxmox.json.Json;

/** Objects in the format of Gitea's API. */
final class GiteaJson {
  static Json.Obj person(String login) {
    return Json.object().put("login", login).put("username", login).build();
  }

  static Json.Obj repository(String address, boolean hidden, GiteaStandIn.Role role) {
    return Json.object()
        .put("full_name", GiteaStandIn.NAME.substring(1))
        .put("private", hidden)
        .put("html_url", address + GiteaStandIn.NAME)
        .put("default_branch", "main")
        .put(
            "permissions",
            Json.object()
                .put("admin", role == GiteaStandIn.Role.ADMIN)
                .put("push", role != GiteaStandIn.Role.READ)
                .put("pull", true)
                .build())
        .build();
  }

  private GiteaJson() {}
}
