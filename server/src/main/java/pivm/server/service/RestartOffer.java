package pivm.server.service;

/**
 * The restart that a guest's changes wait for.
 *
 * @param request the request whose plan asks for the restart
 */
public record RestartOffer(int vmid, String name, PageRequest request) {}
