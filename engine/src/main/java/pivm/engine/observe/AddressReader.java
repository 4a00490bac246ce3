package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Reads the IP addresses of running guests: from Proxmox for containers, and from the guest agent
 * for VMs.
 */
public final class AddressReader {
  private final Proxmox proxmox;

  public AddressReader(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  private record GuestAddresses(int vmid, List<String> addresses) {}

  /** Returns the addresses by VMID, omitting guests that have no known address. */
  public SortedMap<Integer, List<String>> read(Collection<ObservedGuest> guests) {
    List<ObservedGuest> running = guests.stream().filter(ObservedGuest::running).toList();
    var found = new TreeMap<Integer, List<String>>();
    for (GuestAddresses one : ParallelReads.mapSlow(running, this::of)) {
      if (!one.addresses().isEmpty()) {
        found.put(one.vmid(), one.addresses());
      }
    }
    return Collections.unmodifiableSortedMap(found);
  }

  private GuestAddresses of(ObservedGuest guest) {
    try {
      return new GuestAddresses(
          guest.vmid(), addresses(guest.type(), proxmox.call(question(guest))));
    } catch (ProxmoxException failure) {
      if (failure.concernsAllCalls()) {
        throw failure;
      }
      return new GuestAddresses(guest.vmid(), List.of());
    }
  }

  public static ApiCall question(ObservedGuest guest) {
    boolean vm = guest.type() == GuestType.QEMU;
    return ApiCall.get(guest.path() + (vm ? "/agent/network-get-interfaces" : "/interfaces"));
  }

  /** Returns the addresses at which the guest is reachable. */
  public static List<String> addresses(GuestType type, Json answer) {
    Json all = type == GuestType.QEMU ? answer.asObject().get("result") : answer;
    var addresses = new ArrayList<String>();
    for (Json.Obj card : all.objects()) {
      for (Json.Obj one : card.get("ip-addresses").objects()) {
        String address = one.text("ip-address", "");
        if (!address.isEmpty() && !"lo".equals(card.text("name")) && !address.startsWith("fe80:")) {
          addresses.add(address);
        }
      }
    }
    return List.copyOf(addresses);
  }
}
