// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

/**
 * The parts of an HTTP request that the admin port uses.
 *
 * @param authorization the header of that name, or an empty string
 * @param hasOrigin whether a web page has made a browser send the request
 * @param body empty unless the method is {@code POST}
 */
record AdminRequest(String method, String path, String authorization, boolean hasOrigin, String body) {

    boolean isPost() {
        return method.equals("POST");
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return method + " " + path;
    }
}
