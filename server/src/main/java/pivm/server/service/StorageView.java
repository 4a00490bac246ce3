package pivm.server.service;

import java.util.List;
import pivm.engine.report.StorageContent;

/**
 * The data of a storage's page.
 *
 * @param offers the actions on its volumes that the user may request
 */
public record StorageView(StorageContent content, List<PageRequest> offers) {}
