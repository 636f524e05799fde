package dev.pinfold.agent.follow;

/// One CID of a published pinset.
///
/// @param size the size of the content in bytes; 0 if it is not known
record PublishedPin(String cid, boolean recursive, long size) {}
