package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;

/**
 * Images that a plan downloads and can then use to create guests.
 *
 * @param files the images to download
 * @param awaited declared images that can't be downloaded now, with the reason
 */
public record IncomingImages(List<File> files, SortedMap<String, String> awaited) {
  public static final IncomingImages NOTHING = new IncomingImages(List.of(), new TreeMap<>());

  /**
   * An image to download.
   *
   * @param node the node that gets it; empty for all nodes with the storage
   * @param step the step that downloads it
   */
  public record File(String node, Storage.Volume volume, String step) {
    boolean on(String other) {
      return node.isEmpty() || node.equals(other);
    }
  }

  public IncomingImages {
    files = List.copyOf(files);
    awaited = Collections.unmodifiableSortedMap(new TreeMap<>(awaited));
  }

  IncomingImages and(IncomingImages other) {
    List<File> all = new ArrayList<>(files);
    all.addAll(other.files);
    var reasons = new TreeMap<>(other.awaited);
    reasons.putAll(awaited);
    return new IncomingImages(all, reasons);
  }

  /**
   * Finds the images that a config value refers to, and returns the steps that download those
   * images to the given node.
   */
  public SortedSet<String> steps(String text, String node) {
    var steps = new TreeSet<String>();
    for (File file : files) {
      if (file.on(node) && VolumeText.names(text, file.volume().id())) {
        steps.add(file.step());
      }
    }
    return steps;
  }

  /**
   * Adds the images to the storage listings in the inventory. A storage whose content wasn't read
   * is left unchanged.
   */
  Inventory in(Inventory inventory) {
    if (files.isEmpty()) {
      return inventory;
    }
    SortedMap<String, Storage> storages = new TreeMap<>(inventory.storages());
    storages.replaceAll((_, storage) -> in(storage));
    return inventory.withStorages(storages);
  }

  private Storage in(Storage storage) {
    SortedMap<String, SortedMap<String, Storage.Volume>> listings =
        new TreeMap<>(storage.volumes());
    for (File file : files) {
      if (file.volume().id().startsWith(storage.id() + ":")) {
        listings.replaceAll((node, held) -> file.on(node) ? with(held, file.volume()) : held);
      }
    }
    return storage.withVolumes(listings);
  }

  private static SortedMap<String, Storage.Volume> with(
      SortedMap<String, Storage.Volume> held, Storage.Volume more) {
    SortedMap<String, Storage.Volume> all = new TreeMap<>(held);
    all.putIfAbsent(more.id(), more);
    return all;
  }
}
