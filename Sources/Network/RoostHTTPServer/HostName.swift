internal import NIOCore

/// A normalised host name or IP address. Case and a trailing dot are ignored.
package struct HostName: Hashable, Sendable {
    package let text: String
    package let isLoopback: Bool

    /// - Parameter text: a name or an address, without port and brackets.
    package init(_ text: some StringProtocol) {
        if let address = try? SocketAddress(ipAddress: String(text), port: 0) {
            self.text = address.ipAddress ?? String(text)
            isLoopback = ClientAddress(address).isLoopback
        } else {
            let name = text.lowercased()
            self.text = name.hasSuffix(".") ? String(name.dropLast()) : name
            isLoopback = self.text == "localhost"
        }
    }

    /// Parses a `Host` header, with or without a port.
    package init?(header: String) {
        var host = header[...]
        if let colon = host.lastIndex(of: ":"), !host.hasSuffix("]") {
            guard host[host.index(after: colon)...].allSatisfy({ $0.isASCII && $0.isNumber }) else { return nil }
            host = host[..<colon]
        }
        let isAddress = host.hasPrefix("[") && host.hasSuffix("]")
        if isAddress { host = host.dropFirst().dropLast() }
        guard isAddress == host.contains(":"), Self.isHost(String(host.hasSuffix(".") ? host.dropLast() : host))
        else { return nil }
        self.init(host)
    }

    /// A DNS name, an IPv4 or an IPv6 address (without brackets).
    package static func isHost(_ text: String) -> Bool {
        if text.contains(":") {
            return text.utf8.count <= 45 && text.allSatisfy { $0.isASCII && $0.isHexDigit || $0 == ":" || $0 == "." }
                && text.count { $0 == ":" } >= 2
        }
        guard (1...253).contains(text.utf8.count) else { return false }
        let labels = text.split(separator: ".", omittingEmptySubsequences: false)
        let allDigits = labels.allSatisfy { !$0.isEmpty && $0.allSatisfy { $0.isASCII && $0.isNumber } }
        if allDigits { return labels.count == 4 && labels.allSatisfy { UInt8($0) != nil } }
        return labels.allSatisfy { label in
            (1...63).contains(label.utf8.count) && label.first != "-" && label.last != "-"
                && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_") }
        }
    }
}
