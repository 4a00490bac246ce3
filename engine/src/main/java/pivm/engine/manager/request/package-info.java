/**
 * What a front end can ask for: requests, their stored form and their wording.
 *
 * <p>Each {@code Action} is declared once, with its targets, parameters and rights, and {@code
 * ActionRequests} turns it into a request. Its command ({@code ActionCommand}), its form ({@code
 * ActionForms}) and its task ({@code TaskSchema}) follow from that; only a new kind of {@code
 * Parameter} needs its choices in {@code ActionForms}. {@code EditCompletion} checks an edit of a
 * collection, network or image against the cluster. Every front end edits manifests through a
 * {@code ManifestChange}, and {@code ManifestTexts} applies that change to the manifest folder, to
 * a plan's copy of the manifests or to a proposed commit. {@code PageRequest} and {@code
 * EntryEditRequest} are the wire forms of {@code Request} and {@code ManifestChange}: the web page
 * sends them over its socket, and the server's {@code manager} package converts them.
 */
@NullMarked
package pivm.engine.manager.request;

import org.jspecify.annotations.NullMarked;
