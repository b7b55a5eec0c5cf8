// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Writes HTML that is also well-formed XML. It escapes text and attributes, and replaces characters that parsers
 * refuse.
 */
public final class Markup {

    private final StringBuilder out = new StringBuilder(1 << 16);
    private final Deque<String> open = new ArrayDeque<>();

    /** Begins a page, and leaves its head open. */
    public static Markup page() {
        Markup out = new Markup().raw("<!DOCTYPE html>\n");
        out.open("html", "xmlns", "http://www.w3.org/1999/xhtml", "lang", "en");
        return out.open("head").leaf("meta", "charset", "utf-8");
    }

    /** Reads and closes a style sheet or a script. The caller opens it, because only its own module has access. */
    public static String readResource(@Nullable InputStream resource, String name) {
        try (InputStream in = Checks.checkPresent(resource, "resource " + name + " is missing from the jar")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new UncheckedIOException("resource " + name + " cannot be read", failed);
        }
    }

    /** Opens an element. {@code attributes} alternates names and values. A {@code double} becomes a {@link #number}. */
    public Markup open(String tag, Object... attributes) {
        begin(tag, attributes).append('>');
        open.push(tag);
        return this;
    }

    /** Writes an element without content. */
    public Markup leaf(String tag, Object... attributes) {
        begin(tag, attributes).append("/>");
        return this;
    }

    /** Writes an element that contains only text. */
    public Markup element(String tag, String text, Object... attributes) {
        return open(tag, attributes).text(text).close();
    }

    /** Opens a picture. */
    public Markup openSvg(Object... attributes) {
        out.append("<svg xmlns=\"http://www.w3.org/2000/svg\"");
        writeAttributes(attributes).append('>');
        open.push("svg");
        return this;
    }

    /** Writes a path of a picture, with the drawing commands of SVG. */
    public Markup path(String cssClass, String commands) {
        return leaf("path", "class", cssClass, "d", commands);
    }

    /** Writes a rectangle. The further attributes follow its position and size. */
    public Markup rect(double x, double y, double width, double height, Object... attributes) {
        begin("rect", "x", x, "y", y, "width", width, "height", height);
        writeAttributes(attributes).append("/>");
        return this;
    }

    /** Writes a text of a picture. The anchor names its part that lies at x: start, middle or end. */
    public Markup label(String text, double x, double y, String anchor) {
        return element("text", text, "x", x, "y", y, "text-anchor", anchor);
    }

    /** Writes a label that has a class of its own. */
    public Markup label(String text, String cssClass, double x, double y, String anchor) {
        return element("text", text, "class", cssClass, "x", x, "y", y, "text-anchor", anchor);
    }

    /** Opens a group of shapes, with the key by which a report filters it, and its tooltip. */
    public Markup openGroup(String cssClass, String filterKey, String tooltip) {
        return open("g", "class", cssClass, "data-k", filterKey, "data-h", tooltip);
    }

    private StringBuilder begin(String tag, Object... attributes) {
        out.append('<').append(tag);
        return writeAttributes(attributes);
    }

    private StringBuilder writeAttributes(Object... attributes) {
        for (int i = 0; i < attributes.length; i += 2) {
            out.append(' ').append(attributes[i]).append("=\"");
            escape(attributes[i + 1] instanceof Double value ? number(value) : attributes[i + 1].toString());
            out.append('"');
        }
        return out;
    }

    /** Closes the element that was opened last. */
    public Markup close() {
        out.append("</").append(open.pop()).append('>');
        return this;
    }

    /** Writes escaped text. */
    public Markup text(String text) {
        escape(text);
        return this;
    }

    public Markup newLine() {
        out.append('\n');
        return this;
    }

    /** Writes markup without escaping. Never pass unescaped text from a run or a user. */
    public Markup raw(String markup) {
        out.append(markup);
        return this;
    }

    private void escape(String text) {
        int at = 0;
        while (at < text.length()) {
            int codePoint = text.codePointAt(at);
            at += Character.charCount(codePoint);
            switch (codePoint) {
                case '&' -> out.append("&amp;");
                case '<' -> out.append("&lt;");
                case '>' -> out.append("&gt;");
                case '"' -> out.append("&quot;");
                case '\'' -> out.append("&#39;");
                case '\n' -> out.append("&#10;");
                case '\t' -> out.append("&#9;");
                default -> appendOrReplace(codePoint);
            }
        }
    }

    private void appendOrReplace(int codePoint) {
        boolean isControl = codePoint < 0x20 || (codePoint >= 0x7F && codePoint < 0xA0);
        boolean isLoneSurrogate = codePoint >= 0xD800 && codePoint <= 0xDFFF;
        if (isControl || isLoneSurrogate || codePoint == 0xFFFE || codePoint == 0xFFFF) {
            out.append('\uFFFD');
        } else {
            out.appendCodePoint(codePoint);
        }
    }

    /** Formats two coordinates for a path. */
    public static String point(double x, double y) {
        return number(x) + " " + number(y);
    }

    /** Formats a number with at most one decimal, independently of the locale. */
    public static String number(double value) {
        long tenths = Math.round(value * 10);
        String sign = tenths < 0 ? "-" : "";
        long absoluteTenths = Math.abs(tenths);
        return sign + absoluteTenths / 10 + (absoluteTenths % 10 == 0 ? "" : "." + absoluteTenths % 10);
    }

    /** Formats microseconds as milliseconds, such as {@code 1234.567}. */
    public static String millis(long micros) {
        String fraction = Long.toString(1_000 + Math.floorMod(micros, 1_000L));
        return Math.floorDiv(micros, 1_000L) + "." + fraction.substring(1);
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
