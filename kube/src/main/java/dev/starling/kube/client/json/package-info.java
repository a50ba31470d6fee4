/**
 * The JSON that all kinds of objects share: metadata, lists, watch events, errors and the bodies of
 * requests. A response is parsed while it streams in, so unused fields are never held. Pure: the
 * caller supplies the parser.
 */
@NullMarked
package dev.starling.kube.client.json;

import org.jspecify.annotations.NullMarked;
