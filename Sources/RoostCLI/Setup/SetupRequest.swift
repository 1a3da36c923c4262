internal import ArgumentParser
internal import RoostServer

/// What an operator has asked `roost setup` to make of this machine.
struct SetupRequest {
    /// The machine's public name.
    let domain: String
    let admission: Admission
    /// Nil for a cluster of one machine.
    var bundle: SetupBundle?

    /// The public URLs of all machines, beginning with this one.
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
    /// Registration must be closed already.
    case unstated
}

enum DomainName {
    /// Returns the name in lower case and without a final dot. It is then safe in a Caddyfile, a URL and a path.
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
