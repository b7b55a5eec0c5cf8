// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/** Writes HTML that is also well-formed XML. */
final class Markup {

    private final StringWriter text = new StringWriter();
    private final XMLStreamWriter out;
    private final Deque<String> open = new ArrayDeque<>();

    Markup() {
        text.write("<!DOCTYPE html>\n");
        try {
            out = XMLOutputFactory.newFactory().createXMLStreamWriter(text);
        } catch (XMLStreamException e) {
            throw new IllegalStateException(e);
        }
    }

    private interface Step {
        void run() throws XMLStreamException;
    }

    /** Runs the step and wraps its checked exception. Writing to memory should never throw that exception. */
    private Markup runUnchecked(Step step) {
        try {
            step.run();
            return this;
        } catch (XMLStreamException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Opens an element. {@code attributes} alternates names and values. */
    Markup open(String tag, String... attributes) {
        open.push(tag);
        return runUnchecked(() -> {
            out.writeStartElement(tag);
            writeAttributes(attributes);
        });
    }

    /** Writes an element without content. */
    Markup leaf(String tag, String... attributes) {
        return runUnchecked(() -> {
            out.writeEmptyElement(tag);
            writeAttributes(attributes);
        });
    }

    private void writeAttributes(String... attributes) throws XMLStreamException {
        for (int i = 0; i < attributes.length; i += 2) {
            out.writeAttribute(attributes[i], attributes[i + 1]);
        }
    }

    /** Writes an element that contains only text. */
    Markup element(String tag, String content, String... attributes) {
        return open(tag, attributes).text(content).close();
    }

    Markup text(String content) {
        return runUnchecked(() -> out.writeCharacters(content));
    }

    Markup newLine() {
        return text("\n");
    }

    /** Closes the element that was opened last. */
    Markup close() {
        open.pop();
        return runUnchecked(out::writeEndElement);
    }

    /** Formats a coordinate, independently of the locale. */
    static String number(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }

    /** Returns the document. All elements must be closed. */
    String finish() {
        if (!open.isEmpty()) {
            throw new IllegalStateException("still open: " + open);
        }
        runUnchecked(out::writeEndDocument);
        return text + "\n";
    }
}
