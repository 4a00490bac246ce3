package pivm.server.service;

import java.util.List;

/**
 * The choices for a new guest.
 *
 * @param vmid the next free VMID
 * @param templates container templates, as {@code local:vztmpl/FILE}
 * @param images disk images for VMs
 * @param declared the declared images, which give a guest their newest version
 * @param sources the templates that the user may clone
 * @param storages storages for the disk, most free space first
 * @param nodes most free memory first
 */
public record NewGuestView(
    int vmid,
    List<String> templates,
    List<String> images,
    List<Declared> declared,
    List<Source> sources,
    List<Place> storages,
    List<Place> nodes,
    List<String> bridges) {

  /**
   * A storage with its free space, or a node with its free memory.
   *
   * @param free the free space or memory in bytes; 0 if not known
   */
  public record Place(String name, long free) {}

  /**
   * A declared image.
   *
   * @param sample a volume like its files
   */
  public record Declared(String name, String sample) {}

  /**
   * A template to clone.
   *
   * @param type {@code lxc} or {@code vm}
   */
  public record Source(String type, int vmid, String name) {}
}
