internal import ArgumentParser
internal import Foundation
internal import RoostCertificates
internal import RoostPeers

/// Writes the certificate authority (CA) of a new cluster into a directory, together with a bundle for each machine. A
/// bundle is a file with the settings and the certificate that `roost setup` needs on that machine.
struct BundleWriter {
    private static let secondsPerDay: Double = 86_400

    private let machines: [SetupBundle.Machine]
    private let admission: Admission
    private let directory: String

    init(machines: [SetupBundle.Machine], admission: Admission, directory: String) {
        self.machines = machines
        self.admission = admission
        self.directory = directory
    }

    func run(isDryRun: Bool) throws {
        let obstacles = machines.filter { IPAddress(resolving: $0.domain) == nil }.map { Failure.unresolved($0.domain) }
        let local = LocalAuthority(directory: URL(fileURLWithPath: directory + "/ca").standardizedFileURL.path)
        if isDryRun {
            let files = machines.map { "  \(path(of: $0)), for \($0.id) at \($0.address)" }
            let authority = local.isThere ? [] : ["  \(directory)/ca, the cluster's CA"]
            for line in ["It would write:"] + authority + files + [""] + obstacles.preview { Console.out(line) }
            return
        }
        try obstacles.refuse()
        if !local.isThere { try local.make(name: "roost") }
        let authority = try local.load()
        for machine in machines { try writeBundle(for: machine, signedBy: authority) }
        Console.out("The bundles are in \(directory). Keep it safe: whoever has it can join the cluster.")
        Console.out("Install the package and Caddy on each machine, and then its bundle:\n")
        for machine in machines {
            Console.out("  ssh root@\(machine.domain) roost setup --bundle - <\(Self.quoted(path(of: machine)))")
        }
    }

    private func path(of machine: SetupBundle.Machine) -> String { "\(directory)/\(machine.domain).bundle" }

    private func writeBundle(for machine: SetupBundle.Machine, signedBy authority: CertificateAuthority) throws {
        let former = try? SetupBundle.read(path(of: machine))
        let credentials = try former.flatMap { reusable($0, for: machine, authority) } ?? issue(machine, authority)
        let bundle = SetupBundle(machine: machine, machines: machines, admission: admission, credentials: credentials)
        guard bundle != former else { return }
        _ = try FileChange(path: path(of: machine), text: Console.json(bundle, isPretty: true) + "\n", access: .owner)
            .write()
    }

    /// Returns the credentials of an earlier run's bundle, unless they are due for renewal, or belong to another node
    /// or CA.
    private func reusable(
        _ former: SetupBundle, for machine: SetupBundle.Machine, _ authority: CertificateAuthority
    ) -> NodeCredentials? {
        let isFresh = former.credentials.expires > Date() + Double(LocalAuthority.renewalDays) * Self.secondsPerDay
        let isSameNode = former.machine.id == machine.id && former.credentials.authority == authority.certificatePEM
        return isFresh && isSameNode ? former.credentials : nil
    }

    private func issue(_ machine: SetupBundle.Machine, _ authority: CertificateAuthority) throws -> NodeCredentials {
        let issued = try authority.issue([machine.id])
        return NodeCredentials(
            authority: authority.certificatePEM, certificate: issued.certificatePEM, key: issued.keyPEM,
            expires: Date() + Double(CertificateAuthority.nodeLifetimeDays) * Self.secondsPerDay)
    }

    /// Returns the path quoted, if a shell would otherwise not read it as one word.
    private static func quoted(_ path: String) -> String {
        let isPlain = path.allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
        return isPlain ? path : "'" + path.replacing("'", with: #"'\''"#) + "'"
    }
}
