internal import Foundation
internal import NIOHTTP1

extension HTTPRequestHead {
    /// RFC 9112, section 3.2.
    var namesOneHost: Bool {
        let hosts = headers["host"].count
        return hosts == 1 || hosts == 0 && version != .http1_1
    }

    /// With a path as its target. A whole URL is allowed too, and then names the host (RFC 9112, section 3.2.2).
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

    /// Whether `If-None-Match` names this ETag. Proxies that compress make tags weak (RFC 9110, section 13.1.2).
    func hasCopy(tagged tag: String) -> Bool {
        headers[canonicalForm: "if-none-match"].contains {
            $0 == "*" || $0.trimmingPrefix("W/") == tag.trimmingPrefix("W/")
        }
    }
}

extension HTTPHeaders {
    /// All values of a header, joined (RFC 9110, section 5.2).
    func whole(_ name: String) -> String? {
        let values = self[name]
        return values.isEmpty ? nil : values.joined(separator: ", ")
    }

    /// Whether the body is empty or declared as JSON. Forms cannot declare that, and other sites need a preflight.
    var isJSON: Bool {
        guard let type = whole("content-type") else {
            return self["transfer-encoding"].isEmpty && whole("content-length") ?? "0" == "0"
        }
        return type.prefix { $0 != ";" && $0 != " " }.lowercased() == "application/json"
    }

    /// The value of `Date` (RFC 9110, section 5.6.7). The process keeps the C locale, so the names are English.
    static func date(_ seconds: time_t) -> String {
        var (seconds, parts) = (seconds, tm())
        gmtime_r(&seconds, &parts)
        return String(unsafeUninitializedCapacity: 40) { text in
            text.withMemoryRebound(to: CChar.self) { text in
                text.baseAddress.map { strftime($0, text.count, "%a, %d %b %Y %H:%M:%S GMT", &parts) } ?? 0
            }
        }
    }
}
