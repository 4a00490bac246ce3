package pivm.server.service;

/** A word and the number of times that it occurs. */
public record Count(String word, int number) {}
