internal import Foundation

/// The configuration file of the Caddy web server. `roost setup` owns the lines between its two marker comments, and
/// changes no others. It may add one global option.
struct Caddyfile {
    private static let begin: String = "# BEGIN roost setup"
    private static let end: String = "# END roost setup"
    private static let errorHandler: String = """
        \t# Without this block, Caddy logs each failed request with its tokens and codes.
        \thandle_errors {
        \t\trespond "" {http.error.status_code}
        \t}
        """
    private static let transport: String = """
        \t\t# Caddy must close an idle connection before the node does, or a request may fail with 502.
        \t\ttransport http {
        \t\t\tkeepalive 5s
        \t\t\tkeepalive_idle_conns_per_host 32
        \t\t}
        """
    private static let logFilter: String = """
        \t# Without this filter, Caddy logs the URL and headers of each response that is cut short.
        \tlog roost {
        \t\tinclude http.handlers.reverse_proxy
        \t\tformat filter {
        \t\t\twrap json
        \t\t\tfields {
        \t\t\t\trequest>uri delete
        \t\t\t\trequest>headers delete
        \t\t\t}
        \t\t}
        \t}
        """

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

    /// Whether Caddy can reload its configuration, as far as this file shows. It cannot if its admin endpoint is off.
    var canReload: Bool { !lines.contains { Self.words(of: $0) == ["admin", "off"] } }

    /// Returns the file's text with a site for `domain` that forwards to `upstream`. If an earlier run has added a
    /// site, that site is updated. It keeps the operator's additions, which may restrict access, and its former domain,
    /// to which people have links.
    /// - Parameter needsLogFilter: the value of `Caddy.needsLogFilter`.
    func serving(_ domain: String, from upstream: String, needsLogFilter: Bool = false) -> String {
        Caddyfile(addingSite(domain, upstream)).completed(needsLogFilter: needsLogFilter)
    }

    /// Returns the file's text with the settings that setup's site lacks. A block that the operator has written for the
    /// same purpose stays as it is. Without such a site, the text is unchanged.
    func completed(needsLogFilter: Bool) -> String {
        var result = lines
        guard let site = ownSite else { return result.joined(separator: "\n") }
        // Lines are inserted from the last to the first, so that the positions stay valid.
        let directives = lines[site].compactMap { Self.words(of: $0).first }
        if !directives.contains("handle_errors") { result.insert(Self.errorHandler, at: site.upperBound) }
        if !directives.contains("transport"), let (place, address) = firstUpstream(in: site) {
            if Self.words(of: lines[place]).last == "{" {
                result.insert(Self.transport, at: place + 1)
            } else {
                result[place] = lines[place].replacing(address, with: "\(address) {", maxReplacements: 1)
                result.insert(contentsOf: [Self.transport, "\t}"], at: place + 1)
            }
        }
        if needsLogFilter { addLogFilter(to: &result) }
        return result.joined(separator: "\n")
    }

    /// Adds the filter to the block of global options, which must be the file's first block. If the file begins with an
    /// import or a snippet, that block may be elsewhere, so nothing is added.
    private func addLogFilter(to result: inout [String]) {
        let words = lines.map(Self.words)
        guard !words.contains(["log", "roost", "{"]), let first = words.firstIndex(where: { !$0.isEmpty }) else {
            return
        }
        if words[first] == ["{"] {
            result.insert(Self.logFilter, at: first + 1)
        } else if words[first][0] != "import", !words[first][0].hasPrefix("(") {
            result.insert(contentsOf: ["{", Self.logFilter, "}", ""], at: 0)
        }
    }

    private func addingSite(_ domain: String, _ upstream: String) -> String {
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

    /// The lines of the first site between the markers, from its address to its closing brace.
    private var ownSite: ClosedRange<Int>? {
        guard let ownRange, let opening = ownRange.first(where: { Self.words(of: lines[$0]).last == "{" }) else {
            return nil
        }
        var depth = 0
        for line in opening...ownRange.upperBound {
            let words = Self.words(of: lines[line])
            depth += words.count { $0 == "{" } - words.count { $0 == "}" }
            if depth == 0 { return opening...line }
        }
        return nil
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
