// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class DecimalsTest {
    @Test
    void aTextThatIsClearlyShortestIsWrittenAgainAsTheSameNumber() {
        var random = new Random(1);
        int recognized = 0;
        for (int i = 0; i < 20_000; i++) {
            double drawn = i % 10 == 0
                    ? Math.scalb(1.0, random.nextInt(120) - 60)
                    : random.nextGaussian() * Math.pow(10, random.nextInt(30) - 12);
            BigDecimal rounded = new BigDecimal(drawn).round(new MathContext(14 + random.nextInt(6)));
            for (int step = -2; step <= 2; step++) {
                BigDecimal number = rounded.add(rounded.ulp().multiply(BigDecimal.valueOf(step)));
                String text = number.toPlainString();
                double value = Double.parseDouble(text);
                if (Decimals.isClearlyShortest(text, value)) {
                    recognized++;
                    assertEquals(0, number.compareTo(new BigDecimal(Double.toString(value))), text);
                }
            }
        }
        assertTrue(recognized > 20_000, "recognized: " + recognized);
    }

    @Test
    void needlessDigitsAndExponentsAreLeftToTheSlowCheck() {
        assertTrue(Decimals.isClearlyShortest("0.30000000000000004", 0.1 + 0.2));
        assertFalse(Decimals.isClearlyShortest("0.10000000000000001", 0.1));
        assertFalse(Decimals.isClearlyShortest("1.0000000000000001e1", 10.000000000000002));
        assertFalse(Decimals.isClearlyShortest("9".repeat(400) + ".5", Double.POSITIVE_INFINITY));
    }
}
