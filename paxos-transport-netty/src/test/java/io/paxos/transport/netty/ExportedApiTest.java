// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.build.ExportedApi;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ExportedApiTest {

    @Test
    void theListHasTheApi() throws Exception {
        ExportedApi.assertListed();
    }

    @Test
    void noSignatureNamesAnInternalType() throws IOException, ClassNotFoundException {
        ExportedApi.assertNoInternalType();
    }
}
