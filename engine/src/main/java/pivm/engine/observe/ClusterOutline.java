package pivm.engine.observe;

import java.util.Map;
import pivm.engine.model.inventory.Inventory;
import pivm.proxmox.json.Json;

/**
 * What is known of a cluster while its guests are still being read.
 *
 * @param inventory the inventory without the guests' configurations
 * @param answers the cluster-wide answers that it was made from, by path
 */
public record ClusterOutline(Inventory inventory, Map<String, Json> answers) {}
