internal import ArgumentParser
internal import RoostConfig

/// The options with which an operator has asked `roost setup` to configure this machine.
struct SetupRequest {
    /// The machine's public name.
    let domain: String
    let admission: Admission
    /// This machine's settings and certificate in a cluster of several machines. It is nil for a cluster of one
    /// machine.
    var bundle: SetupBundle?

    /// The public URLs of all machines, beginning with this machine's.
    var urls: [String] {
        let others = (bundle?.others ?? []).map(\.domain)
        return ([domain] + others).map { "https://\($0)" }
    }
}

extension SetupRequest {
    init(_ bundle: SetupBundle) {
        self.init(domain: bundle.machine.domain, admission: bundle.admission, bundle: bundle)
    }
}

/// What the command line says about who may sign up.
enum Admission: Equatable, Codable {
    case team(String)
    case open
    /// The operator has said nothing, so registration must be closed already.
    case unstated
}

enum DomainName {
    /// Checks a domain name, and returns it in lower case and without a final dot. The result is safe to use in a
    /// Caddyfile, a URL and a path.
    static func parse(_ text: String, of option: String) throws -> String {
        let shown = "\(option): \"\(Console.harmless(text, inOneLine: true))\""
        try require(
            text.allSatisfy(\.isASCII),
            "\(shown) must be written in ASCII. For a name in another script, use its form with xn--")
        let name = String(text.hasSuffix(".") ? text.dropLast() : text[...]).lowercased()
        try require(IPAddress(name) == nil, "\(shown) is an IP address, and a certificate needs a domain name")
        try require(
            ConfigFile.host(from: name) == name && !name.contains(":") && !name.contains("_"),
            "\(shown) must be a name such as chat.example.com, without https://, a port or a path")
        return name
    }
}
