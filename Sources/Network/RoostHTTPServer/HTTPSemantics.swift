internal import Foundation
internal import NIOHTTP1

extension HTTPRequestHead {
    /// The request target up to the question mark.
    package var path: Substring { Substring(uri.utf8.prefix { $0 != UInt8(ascii: "?") }) }

    /// Whether the request has exactly one `Host` header, or none in a version that does not require it (RFC 9112,
    /// section 3.2).
    var namesOneHost: Bool {
        let hosts = headers["host"].count
        return hosts == 1 || hosts == 0 && version != .http1_1
    }

    /// Whether a header has a run of more than 512 bytes that are not ASCII. It might consist of combining marks, and
    /// comparing those takes quadratic time.
    var hasOverlongWord: Bool {
        let maxRun = 512
        return headers.contains { _, value in
            value.utf8.count > maxRun && value.utf8.split { $0 < 0x80 }.contains { $0.count > maxRun }
        }
    }

    /// The same request with only a path and a query as its target. A client may send a whole URL instead, whose host
    /// then replaces the `Host` header (RFC 9112, section 3.2.2).
    var inOriginForm: HTTPRequestHead {
        guard uri.utf8.first != UInt8(ascii: "/"), let url = uri.wholeMatch(of: /(?i)https?:\/\/([^\/?]+)\/?(.*)/)
        else {
            return self
        }
        var head = self
        head.headers.replaceOrAdd(name: "host", value: String(url.1))
        head.uri = "/\(url.2)"
        return head
    }

    /// Returns whether `If-None-Match` names this ETag. Weak tags match too, because proxies that compress make tags
    /// weak (RFC 9110, section 13.1.2).
    package func hasCopy(tagged tag: String) -> Bool {
        headers[canonicalForm: "if-none-match"].contains {
            $0 == "*" || $0.trimmingPrefix("W/") == tag.trimmingPrefix("W/")
        }
    }
}

extension HTTPHeaders {
    /// Returns all values of a header, joined by commas (RFC 9110, section 5.2).
    package func whole(_ name: String) -> String? {
        let values = self[name]
        return values.count < 2 ? values.first : values.joined(separator: ", ")
    }

    /// Returns the items of a comma-separated header, without the spaces around them (RFC 9110, section 5.6.1).
    package func items(_ name: String) -> [Substring] {
        func isSpace(_ byte: UInt8?) -> Bool { byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") }
        return self[name].flatMap { $0[...].parts(between: ",") }.map { item in
            var bytes: Substring.UTF8View = item.utf8.drop(while: isSpace)
            while isSpace(bytes.last) { bytes = bytes.dropLast() }
            return Substring(bytes)
        }
    }

    /// Whether the body is empty or declared as JSON. This guards against cross-site requests: HTML forms cannot
    /// declare JSON, and scripts of other sites need a CORS preflight to do so.
    package var isJSON: Bool {
        guard let type = whole("content-type") else {
            return self["transfer-encoding"].isEmpty && whole("content-length") ?? "0" == "0"
        }
        return type.prefix { $0 != ";" && $0 != " " }.lowercased() == "application/json"
    }

    /// Formats a time for the `Date` header (RFC 9110, section 5.6.7). The process keeps the C locale, so the names of
    /// days and months are English.
    static func date(_ seconds: time_t) -> String {
        var seconds = seconds
        var parts = tm()
        gmtime_r(&seconds, &parts)
        return String(unsafeUninitializedCapacity: 40) { text in
            text.withMemoryRebound(to: CChar.self) { text in
                text.baseAddress.map { strftime($0, text.count, "%a, %d %b %Y %H:%M:%S GMT", &parts) } ?? 0
            }
        }
    }
}

/// Helpers that work on UTF-8 bytes, as HTTP's syntax does. They avoid looking for the boundaries of characters, which
/// is several times slower.
extension Substring {
    /// Splits the text at an ASCII separator, and leaves out empty parts.
    package func parts(between separator: Unicode.Scalar) -> [Substring] {
        utf8.split(separator: UInt8(ascii: separator)).map(Substring.init)
    }

    /// Returns the text before and after the first ASCII separator. If there is no separator, the second part is empty.
    package func halves(at separator: Unicode.Scalar) -> (before: Substring, after: Substring) {
        guard let mark = utf8.firstIndex(of: UInt8(ascii: separator)) else { return (self, "") }
        return (Substring(utf8[..<mark]), Substring(utf8[utf8.index(after: mark)...]))
    }

    package func begins(with prefix: String) -> Bool { utf8.starts(with: prefix.utf8) }
}
