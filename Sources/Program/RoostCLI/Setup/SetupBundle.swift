internal import ArgumentParser
internal import Foundation
internal import RoostCertificates
internal import RoostCore
internal import RoostHTTPClient
internal import RoostSystem

/// A JSON file with everything that one machine of a new cluster needs for its setup. It contains the node's private
/// key.
struct SetupBundle: Codable, Equatable {
    struct Machine: Codable, Equatable {
        let id: String
        let domain: String
        /// The IP address at which the other machines reach this machine.
        let address: String
    }

    static let currentFormat: Int = 1
    static let clientPort: Int = 8001
    static let peerPort: Int = 7001
    static let adminPort: Int = 9001
    private static let maxBytes: Int = 1_048_576

    var format: Int = currentFormat
    /// The machine that this bundle is for.
    let machine: Machine
    /// All machines of the cluster, including `machine`.
    let machines: [Machine]
    let admission: Admission
    let credentials: NodeCredentials

    var others: [Machine] { machines.filter { $0 != machine } }
    var installedFiles: CertificateFiles { CertificateFiles(directory: SetupPaths.certificates, name: machine.id) }

    /// Reads a bundle from a file, or from standard input if `path` is `-`.
    static func read(_ path: String) throws -> SetupBundle {
        guard path != "-" else {
            let input = try FileHandle.standardInput.read(upToCount: maxBytes) ?? Data()
            return try parse(Array(input), name: "the standard input")
        }
        do {
            return try parse(BoundedFile.read(path, atMost: maxBytes) ?? [], name: path)
        } catch let error as BoundedFile.Unreadable {
            throw Failure("--bundle: \(path) \(error.reason)", .usage)
        }
    }

    static func parse(_ bytes: [UInt8], name: String) throws -> SetupBundle {
        let text: String
        do { text = try TextEncoding.text(bytes) } catch { throw Failure("--bundle: \(name) \(error.reason)", .usage) }
        let bundle = try? JSONDecoder().decode(Self.self, from: Data(text.utf8))
        guard let bundle, bundle.format == currentFormat, bundle.isWellFormed else {
            throw Failure(
                "--bundle: \(name) is not a whole bundle that this version of roost setup --machine has written", .usage
            )
        }
        return bundle
    }

    /// Whether the machines pass the same checks as on the command line. That matters because their names end up in
    /// paths and configuration files.
    private var isWellFormed: Bool {
        machines.contains(machine) && (try? Machine.parse(machines.map { "\($0.domain)=\($0.address)" })) == machines
    }
}

/// A node's certificate and private key, and the CA certificate with which it verifies the other nodes. All are in PEM
/// format.
struct NodeCredentials: Codable, Equatable {
    let authority: String
    let certificate: String
    let key: String
    let expires: Date
}

extension SetupBundle.Machine {
    /// Parses the values of `--machine`, and numbers the nodes in that order.
    static func parse(_ values: [String]) throws -> [Self] {
        try require(
            (3...Ring.maxMembers).contains(values.count),
            "--machine must be given 3 to \(Ring.maxMembers) times, because fewer machines do not survive a failure")
        var machines: [Self] = []
        for value in values {
            let parts = value.split(separator: "=", omittingEmptySubsequences: false).map(String.init)
            guard parts.count == 2, let address = IPAddress(parts[1]) else {
                throw Failure(
                    "--machine: \"\(value)\" must be a name and an IP address, such as chat1.example.com=10.0.0.1",
                    .usage)
            }
            let domain = try DomainName.parse(parts[0], of: "--machine")
            try require(
                !address.isLoopback && !address.isWildcard, "--machine: no other machine can reach \(address.text)")
            try require(
                !machines.contains { $0.domain == domain || $0.address == address.text },
                "--machine: \(value) repeats a name or an address, and each machine needs its own")
            machines.append(Self(id: "node-\(machines.count + 1)", domain: domain, address: address.text))
        }
        return machines
    }
}
