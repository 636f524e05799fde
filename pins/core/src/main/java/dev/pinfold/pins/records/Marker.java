package dev.pinfold.pins.records;

/// A record without fields, of which only the existence matters.
public record Marker() {}
