// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InfoWriterTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            address=h:1,state=reachable     | address=h:1,state=reachable
            n1, n2                          | n1, n2
            /srv/a,b/env=test               | /srv/a;b/env=test
            CN=n1,O=x expired, renew it     | CN=n1,O=x expired; renew it
            file=a,slots=[1, 2],unknown=0   | file=a,slots=[1; 2],unknown=0
            ,a=1,                           | ;a=1;
            """)
    void everyPartHasANameIfAValueHasCommasAndEqualsSigns(String value, String shown) {
        InfoWriter page = new InfoWriter();
        page.field("f", value);
        assertEquals("f:" + shown + "\r\n", page.text());
        assertEquals("{\"f\":\"" + value + "\"}", page.json().strip());
    }

    @Test
    void valueStaysOnOneLine() {
        InfoWriter page = new InfoWriter();
        page.field("f", "a\r\nb\fc\u0085d\u2028e");
        assertEquals("f:a  b c d e\r\n", page.text());
    }
}
