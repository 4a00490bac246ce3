package pivm.engine.model.inventory;

import pivm.proxmox.GuestType;

/**
 * An object's address, together with the words that name it in plans and messages.
 *
 * @param type {@code lxc}, {@code vm}, {@code image}; empty if the name says it all
 * @param name the name without type and number; the VMID for a guest without a name
 * @param text the complete words: {@code lxc 210 proxy-01}
 */
public record Subject(Address address, String type, String name, String text) {

  /**
   * @param name empty if the guest has none
   */
  public static Subject guest(GuestType type, int vmid, String name) {
    return new Subject(
        Address.guest(vmid),
        type.manifestName(),
        name.isEmpty() ? Integer.toString(vmid) : name,
        type.manifestName() + " " + vmid + (name.isEmpty() ? "" : " " + name));
  }

  /** Variant for a guest whose type and name are unknown. */
  public static Subject guest(int vmid) {
    return worded(Address.guest(vmid), "guest " + vmid);
  }

  public static Subject node(String name) {
    return of("node", name);
  }

  /** Names an object by its noun and id: {@code backup job nightly}. */
  public static Subject of(String noun, String id) {
    return new Subject(Address.of(noun.replace(' ', '-') + "s", id), noun, id, noun + " " + id);
  }

  /** Names an object in free words: {@code network of pve-1}. */
  public static Subject worded(Address address, String text) {
    return new Subject(address, "", text, text);
  }

  /** Names something that has no address. Only those who may see everything are told about it. */
  public static Subject plain(String text) {
    return worded(Address.NONE, text);
  }

  /** Returns a copy with the same words for another address. */
  public Subject at(Address other) {
    return new Subject(other, type, name, text);
  }

  /** Returns a copy that also names a place: {@code storage local on pve-1}. */
  public Subject on(String place) {
    String on = " on " + place;
    return new Subject(address, type, address.isGuest() ? name : name + on, text + on);
  }

  /** Returns the VMID or name, for lists in which the type is obvious. */
  public String shortName() {
    return type.isEmpty() && !address.id().isEmpty()
        ? address.id()
        : type.isEmpty() && !address.scope().isEmpty() ? address.scope() : name;
  }

  @Override
  public String toString() {
    return text;
  }
}
