/// The gateway's data path: it checks a request and streams the response of a daemon that stores
/// the content. It decodes no content and opens no listening socket.
@NullMarked
package dev.pinfold.gateway;

import org.jspecify.annotations.NullMarked;
