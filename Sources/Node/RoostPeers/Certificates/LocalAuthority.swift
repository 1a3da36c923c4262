package import Foundation
package import RoostCertificates
internal import RoostNode
internal import RoostSystem

/// A CA in a directory of this machine: `ca.pem` and `ca.key`.
///
/// Nodes on one machine use it to manage their own certificates. It lies in the common parent of their data
/// directories, so it survives the loss of one, and anyone who can read it could read the data too. Clusters with
/// neighbouring data directories therefore share a CA, and their names and ids keep them apart. A missing CA is not
/// recreated while a node has a certificate from it.
package struct LocalAuthority: Sendable {
    /// A certificate with fewer days left is renewed, or causes a warning if this node cannot renew it.
    package static let renewalDays = 30

    package let directory: String
    package var certificate: String { directory + "/ca.pem" }
    package var key: String { directory + "/ca.key" }
    package var isThere: Bool { FileManager.default.fileExists(atPath: key) }

    package init(directory: String) { self.directory = directory }

    /// The CA that is there.
    package func load() throws(CertificateError) -> CertificateAuthority {
        func text(of path: String) throws(CertificateError) -> String {
            let bytes = try PrivateFile.read(path)
            do { return try TextEncoding.text(bytes) } catch { throw CertificateError("\(path) \(error.reason)") }
        }
        return try CertificateAuthority(certificatePEM: text(of: certificate), keyPEM: text(of: key))
    }

    /// Makes a CA where there is none.
    package func make(name: String, days: Int = CertificateAuthority.lifetimeDays) throws(CertificateError) {
        try locked { () throws(CertificateError) in
            guard !isThere else { throw CertificateError("\(directory) has a CA already") }
            guard !FileManager.default.fileExists(atPath: certificate) else {
                throw CertificateError(
                    "\(certificate) exists, but not its key: put ca.key back, or create another CA in another directory "
                        + "(--ca) and copy it to every node first, as docs/operating/cluster.md says under \"Another CA\""
                )
            }
            try write(CertificateAuthority(name: name, days: days))
        }
    }

    private func write(_ authority: CertificateAuthority) throws(CertificateError) {
        try PrivateFile.write(authority.certificatePEM, to: certificate)
        try PrivateFile.write(authority.keyPEM, to: key)
    }

    /// Renews the CA unless it is valid from now until `days` from now.
    /// - Returns: whether it was renewed.
    package func renew(
        for days: Int = CertificateAuthority.nodeLifetimeDays, now: Date = Date()
    ) throws(CertificateError) -> Bool {
        let former = try load()
        guard former.starts > now || former.expires < now + Double(days) * 86_400 else { return false }
        try write(former.renewed(now: now, days: max(days, CertificateAuthority.lifetimeDays)))
        return true
    }

    /// A new key and a new certificate for the node, by the CA that is there.
    package func issue(
        _ files: CertificateFiles, days: Int = CertificateAuthority.nodeLifetimeDays, now: Date = Date()
    ) throws(CertificateError) {
        let authority = try load()
        let issued = try authority.issue([files.name], now: now, days: days)
        try files.write(
            authorityPEM: authority.certificatePEM, certificatePEM: issued.certificatePEM, keyPEM: issued.keyPEM)
    }

    /// Ensures that the node and its CA have certificates that are valid now and not about to expire. Several processes
    /// may call this at once.
    /// - Parameters:
    ///   - cluster: the name for a new CA.
    ///   - others: the other local nodes' files. If any exist, a lost CA is not replaced: that would split the cluster.
    /// - Returns: whether a new certificate was issued.
    package func provide(
        _ files: CertificateFiles, cluster: String, others: [CertificateFiles], now: Date = Date()
    ) throws(CertificateError) -> Bool {
        if let own = try? LeafCertificate.read(files.certificate) {
            let limit = now + Double(Self.renewalDays) * 86_400
            let dates = [own, try? LeafCertificate.read(files.authority)]
            let isGood = dates.allSatisfy { $0.map { $0.starts <= now && $0.expires > limit } ?? false }
            if isGood || !isThere { return false }
        }
        return try locked { () throws(CertificateError) in
            if !isThere {
                if let other = others.first(where: { $0 != files && $0.isThere }) {
                    throw CertificateError(
                        "\(directory) no longer has a CA, but \(other.name) has a certificate from it: put the CA back, or "
                            + "delete the certificates of all nodes, such as \(other.certificate)")
                }
                try write(CertificateAuthority(name: cluster, now: now))
            }
            _ = try renew(now: now)
            try issue(files, now: now)
            return true
        }
    }

    /// One process at a time, in a directory that nobody else can write in.
    private func locked<Value>(_ body: () throws(CertificateError) -> Value) throws(CertificateError) -> Value {
        try PrivateFile.makeDirectory(directory)
        let all = try? FileManager.default.attributesOfItem(atPath: directory)
        guard let owner = (all?[.ownerAccountID] as? NSNumber)?.uint32Value, owner == geteuid(),
            let mode = (all?[.posixPermissions] as? NSNumber)?.intValue, mode & 0o022 == 0
        else {
            throw CertificateError("\(directory) must belong to this user, and be writable by nobody else")
        }
        let lock = open(directory + "/lock", O_CREAT | O_RDWR | O_CLOEXEC, 0o600)
        guard lock >= 0 else {
            throw CertificateError("\(directory)/lock can't be written: \(SystemError.words(errno))")
        }
        defer { close(lock) }
        while flock(lock, LOCK_EX) != 0, errno == EINTR {}
        return try body()
    }
}
