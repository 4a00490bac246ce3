package pivm.simulator.state;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The text of the firewall's files, by their paths below {@code /etc/pve}. */
public final class FirewallFiles {
  public static final String CLUSTER = "firewall/cluster.fw";
  private final Map<String, String> files = new TreeMap<>();
  private final Map<String, String> backups = new HashMap<>();
  private final FirewallRollbackTimer back = new FirewallRollbackTimer(this);

  public FirewallRollbackTimer back() {
    return back;
  }

  public static String node(String node) {
    return "nodes/" + node + "/host.fw";
  }

  public static String guest(int vmid) {
    return "firewall/" + vmid + ".fw";
  }

  public static String vnet(String vnet) {
    return "sdn/firewall/" + vnet + ".fw";
  }

  public Map<String, String> all() {
    return Map.copyOf(files);
  }

  /** Returns a file's text, which is empty if there is no such file. */
  public String read(String path) {
    return files.getOrDefault(path, "");
  }

  /** Replaces a file without checking the text. An empty text removes the file. */
  public void write(String path, String text) {
    if (text.isEmpty()) {
      files.remove(path);
    } else {
      files.put(path, text);
    }
  }

  public void remove(int vmid) {
    files.remove(guest(vmid));
  }

  public void copy(int from, int to) {
    write(guest(to), read(guest(from)));
  }

  public void backUp(int vmid, String backup) {
    backups.put(backup, read(guest(vmid)));
  }

  /** Replaces a guest's file with the one in a backup, if the backup has one. */
  public void restore(int vmid, String backup) {
    String text = backups.getOrDefault(backup, "");
    if (!text.isEmpty()) {
      write(guest(vmid), text);
    }
  }

  boolean runsNftables(String node) {
    return read(node(node)).contains("\nnftables: 1") && read(CLUSTER).contains("\nenable: 1");
  }
}
