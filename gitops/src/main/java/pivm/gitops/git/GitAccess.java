package pivm.gitops.git;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.command.NodeCommand;

/**
 * The credentials for a git server.
 *
 * @param key PIVM's own private key, for ssh
 * @param knownHosts the server's host keys that a person has accepted
 * @param token the login for https: {@code TOKEN} or {@code USER:TOKEN}; null for a public
 *     repository
 */
public record GitAccess(Path key, Path knownHosts, @Nullable String token) {

  /** Returns the environment for git. Secrets are passed in the environment, never as arguments. */
  Map<String, String> environment(RepositoryAddress address) {
    var environment = new TreeMap<String, String>();
    environment.put("GIT_ALLOW_PROTOCOL", address.protocol());
    if (address.ssh()) {
      environment.put("GIT_SSH_COMMAND", ssh());
    }
    if (address.https() && token != null) {
      String login = token.contains(":") ? token : "pivm:" + token;
      String basic = Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
      environment.put("GIT_CONFIG_COUNT", "2");
      environment.put("GIT_CONFIG_KEY_0", "http." + address.text() + ".extraHeader");
      environment.put("GIT_CONFIG_VALUE_0", "Authorization: Basic " + basic);
      // Don't follow redirects, because they could send the token to another server.
      environment.put("GIT_CONFIG_KEY_1", "http.followRedirects");
      environment.put("GIT_CONFIG_VALUE_1", "false");
    }
    return environment;
  }

  private String ssh() {
    return "ssh -F /dev/null -i "
        + NodeCommand.quoted(key.toString())
        + " -o IdentitiesOnly=yes -o IdentityAgent=none -o BatchMode=yes"
        + " -o StrictHostKeyChecking=yes -o GlobalKnownHostsFile=/dev/null -o UserKnownHostsFile="
        + NodeCommand.quoted(knownHosts.toString())
        + " -o ConnectTimeout=20 -o ServerAliveInterval=15 -o ServerAliveCountMax=3";
  }
}
