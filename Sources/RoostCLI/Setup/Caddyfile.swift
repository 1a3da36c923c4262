internal import Foundation

/// Caddy's configuration. `roost setup` owns the lines between its two markers, and changes no others.
struct Caddyfile {
    private static let begin: String = "# BEGIN roost setup"
    private static let end: String = "# END roost setup"

    private let lines: [String]

    /// The text is split by bytes, so that a carriage return stays at the end of its line.
    init(_ text: String) {
        lines = text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
    }

    /// Whether an earlier run has added a site for this name.
    func hasOwnSite(for domain: String) -> Bool {
        ownRange.map { Self.hosts(in: lines[$0]).contains(domain) } ?? false
    }

    /// Whether the operator has written a site for this name.
    func hasOtherSite(for domain: String) -> Bool {
        var others = lines
        if let ownRange { others.removeSubrange(ownRange) }
        return Self.hosts(in: others[...]).contains(domain)
    }

    /// Without its admin endpoint, Caddy cannot reload its configuration.
    var canReload: Bool { !lines.contains { Self.words(of: $0) == ["admin", "off"] } }

    /// Returns the text with a site that forwards to `upstream`. If that site is there, additions to it are kept.
    func serving(_ domain: String, from upstream: String) -> String {
        let site = [Self.begin, "\(domain) {", "\treverse_proxy \(upstream)", "}", Self.end]
        var result = lines
        if let ownRange {
            let forwards = lines[ownRange].contains { Self.words(of: $0).contains(upstream[...]) }
            if !forwards || !hasOwnSite(for: domain) { result.replaceSubrange(ownRange, with: site) }
        } else {
            result += (lines.last == "" ? [] : [""]) + site + [""]
        }
        return result.joined(separator: "\n")
    }

    private var ownRange: ClosedRange<Int>? {
        let trimmed = lines.map { $0.trimmingCharacters(in: .whitespacesAndNewlines) }
        guard let last = trimmed.lastIndex(of: Self.end), let first = trimmed[..<last].lastIndex(of: Self.begin) else {
            return nil
        }
        return first...last
    }

    /// Returns the host names in the addresses of the sites, which are the words outside of all braces.
    private static func hosts(in lines: ArraySlice<String>) -> [String] {
        var depth = 0
        var hosts: [String] = []
        for word in lines.flatMap(words) {
            if word == "{" {
                depth += 1
            } else if word == "}" {
                depth -= 1
            } else if depth == 0 {
                let address = word.lowercased().replacing(/^"?(https?:\/\/)?/, with: "")
                hosts.append(String(address.prefix { !":/,\"".contains($0) }))
            }
        }
        return hosts
    }

    private static func words(of line: String) -> [Substring] {
        Array(line.split(whereSeparator: \.isWhitespace).prefix { !$0.hasPrefix("#") })
    }
}
