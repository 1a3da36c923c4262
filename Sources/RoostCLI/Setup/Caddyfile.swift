internal import Foundation

/// The configuration file of the Caddy web server. `roost setup` owns the lines between its two marker comments, and
/// changes no others.
struct Caddyfile {
    private static let begin: String = "# BEGIN roost setup"
    private static let end: String = "# END roost setup"

    private let lines: [String]

    /// The text is split by bytes, so that a carriage return stays at the end of its line.
    init(_ text: String) {
        lines = text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
    }

    /// Returns whether an earlier run of `roost setup` has added a site for the domain.
    func hasOwnSite(for domain: String) -> Bool {
        ownRange.map { Self.hosts(in: lines[$0]).contains(domain) } ?? false
    }

    /// Returns whether the operator has written a site for the domain outside the markers.
    func hasOtherSite(for domain: String) -> Bool {
        var others = lines
        if let ownRange { others.removeSubrange(ownRange) }
        return Self.hosts(in: others[...]).contains(domain)
    }

    /// Whether Caddy can reload its configuration. It cannot if its admin endpoint is turned off.
    var canReload: Bool { !lines.contains { Self.words(of: $0) == ["admin", "off"] } }

    /// Returns the file's text with a site for `domain` that forwards to `upstream`. If an earlier run has added a
    /// site, that site is updated. It keeps the operator's additions, which may restrict access, and its former domain,
    /// to which people have links.
    func serving(_ domain: String, from upstream: String) -> String {
        let forwarding = "\treverse_proxy \(upstream)"
        let site = ["\(domain) {", forwarding, "}"]
        var result = lines
        guard let ownRange else {
            result += (lines.last == "" ? [] : [""]) + [Self.begin] + site + [Self.end, ""]
            return result.joined(separator: "\n")
        }
        guard let opening = ownRange.first(where: { Self.words(of: lines[$0]).last == "{" }) else {
            result.insert(contentsOf: site, at: ownRange.lowerBound + 1)
            return result.joined(separator: "\n")
        }
        if !hasOwnSite(for: domain) { result[opening] = "\(domain), " + lines[opening].drop(while: \.isWhitespace) }
        if !lines[ownRange].contains(where: { Self.words(of: $0).contains(upstream[...]) }) {
            if let (place, former) = firstUpstream(in: ownRange) {
                result[place] = lines[place].replacing(former, with: upstream, maxReplacements: 1)
            } else {
                result.insert(forwarding, at: opening + 1)
            }
        }
        return result.joined(separator: "\n")
    }

    /// Finds the first `reverse_proxy` directive that takes all requests. A directive with a matcher was added by the
    /// operator, and is skipped.
    private func firstUpstream(in range: ClosedRange<Int>) -> (line: Int, address: Substring)? {
        for line in range {
            let words = Self.words(of: lines[line]).filter { $0 != "{" }
            if words.count == 2, words[0] == "reverse_proxy" { return (line, words[1]) }
        }
        return nil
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
