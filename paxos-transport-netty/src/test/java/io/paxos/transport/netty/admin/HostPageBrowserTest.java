// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.testing.TestHostCluster;
import io.paxos.transport.netty.internal.connect.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The status page of a host in Chromium. The tests leave pictures in {@code target/screenshots}. */
@Tag("thorough")
@Timeout(300)
class HostPageBrowserTest {
    private static final int DESKTOP_PIXELS = 1_280;
    private static final int PHONE_PIXELS = 400;
    private static final int ELEMENTS_MAX = 2_500;
    private static final int HEIGHT_PIXELS_MAX = 2_400;

    private Browser browser;

    @BeforeEach
    void startBrowser(@TempDir Path home) throws IOException {
        browser = Browser.start(home);
    }

    @AfterEach
    void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    private long number(String expression) {
        return Long.parseLong(browser.evaluate("Math.round(" + expression + ")"));
    }

    private void assertShows(String text) {
        String page = browser.evaluate("document.body.innerText").replaceAll("\\s+", " ");
        assertTrue(page.contains(text), page);
    }

    private long groupRows() {
        return number("document.querySelectorAll('.figures tr').length - 1");
    }

    /** Nothing may leave its box. On a phone, wide tables scroll inside theirs. */
    private void assertFits(String screenshot, boolean isPhone) throws IOException {
        browser.saveScreenshot(screenshot);
        String boxes = "html, section, .banner" + (isPhone ? "" : ", .scroll");
        assertEquals(
                "",
                browser.evaluate("[...document.querySelectorAll('" + boxes + "')]"
                        + ".filter(box => box.scrollWidth > box.clientWidth).map(box => box.innerText.slice(0, 60))"),
                screenshot);
    }

    @Test
    void twelveRealGroupsFitBeforeAndAfterAHostFails() throws IOException {
        try (TestHostCluster<HostPageTest.Sink> cluster = HostPageTest.start(12);
                AdminServer admin =
                        AdminServer.on("127.0.0.1", 0).server(cluster.host(1)).start()) {
            int port = admin.localAddress().getPort();
            for (int group = 1; group <= 12; group++) {
                cluster.replica(group).node().submitAndWait(new byte[300 * group * group], HostPageTest.TIMEOUT);
            }
            cluster.awaitEqualState(HostPageTest.Sink::bytes);
            browser.open(port, "/", DESKTOP_PIXELS);
            assertFits("12-groups", false);
            assertShows("Host failures tolerated 1 any one zone may fail");
            assertShows("42.2 KiB");
            assertEquals(12, groupRows());

            cluster.kill(cluster.host(3));
            cluster.await("new leaders", () -> HttpAnswer.get(port, "/").is(200, "<span class=warn>12 of 12"));
            browser.open(port, "/", DESKTOP_PIXELS);
            assertFits("12-groups-one-host-down", false);
            assertShows("n1, n2, zone eu-1 or zone eu-2 all 12 groups");
            browser.open(port, "/", PHONE_PIXELS);
            assertFits("12-groups-phone", true);

            cluster.kill(cluster.host(2));
            cluster.await("the end of readiness", () -> !cluster.host(1).isReady());
            browser.open(port, "/", DESKTOP_PIXELS);
            assertFits("12-groups-cut-off", false);
            assertShows("n1 may be cut off");
        }
    }

    @Test
    void thousandGroupsStaySmallAndOneClickLeadsToAnyOfThem() throws IOException {
        SampleCluster cluster =
                new SampleCluster("eu-west-1a eu-west-1b eu-west-1c ".repeat(3).strip(), 1_000, 8);
        try (HttpListener listener = new HttpListener()) {
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            AdminTls noTls = new AdminTls(new Address("127.0.0.1", 0), null);
            int port = listener.bind(
                            address,
                            noTls,
                            host -> true,
                            (request, client) -> HttpReply.ok("text/html", cluster.page(request.path()))
                                    .now())
                    .getPort();
            browser.open(port, "/", DESKTOP_PIXELS);
            long elements = number("document.querySelectorAll('*').length");
            long height = number("document.documentElement.scrollHeight");
            System.out.println("1,000 groups: " + elements + " elements, " + height + " pixels, "
                    + number("performance.getEntriesByType('navigation')[0].decodedBodySize") + " bytes");
            assertFits("1000-groups", false);
            assertTrue(elements < ELEMENTS_MAX && height < HEIGHT_PIXELS_MAX, elements + " elements, " + height);
            assertShows("one more host failure can stop 222 groups");
            assertShows("but 333 have no spare voter");

            browser.click("groups-by-lag");
            assertShows("Groups on n1 with the largest lag");
            browser.click("groups-946-1000");
            assertFits("1000-groups-range", false);
            assertEquals(55, groupRows());
            browser.click(".");
            assertEquals(12, groupRows());

            browser.open(port, "/", PHONE_PIXELS);
            assertFits("1000-groups-phone", true);
        }
    }
}
