package pivm.simulator.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** External downloads that are available by name: Proxmox's container templates and OCI images. */
public final class Catalogue {

  /**
   * A container template in Proxmox's list.
   *
   * @param location the appliance's URL
   * @param sha512 checksum of the file
   */
  public record Appliance(
      String os, String name, String version, String file, String location, String sha512) {}

  private final List<Appliance> appliances = new ArrayList<>();
  private final Map<String, List<String>> repositories = new TreeMap<>();

  private final Map<String, String> images = new TreeMap<>();

  /**
   * Returns the config lines that a container gets from an OCI image, by {@code REPOSITORY:TAG}.
   */
  public Map<String, String> images() {
    return images;
  }

  public List<Appliance> appliances() {
    return appliances;
  }

  /** Returns each repository's tags, in the order in which the registry lists them. */
  public Map<String, List<String>> repositories() {
    return repositories;
  }

  /** Returns an invented size in bytes. Clients detect a replaced archive by its size. */
  public long imageSize(String reference) {
    return (48L << 20)
        + 512L * Math.floorMod(Objects.hash(reference, images.get(reference)), 1 << 15);
  }
}
