internal import Foundation
internal import Logging
internal import RoostAPI
internal import RoostCertificates
internal import RoostCluster
internal import RoostModel
internal import RoostNode
internal import RoostOperations
internal import RoostSystem
internal import Synchronization

/// Measures what a node needs of its machine, whether or not the node runs.
struct MachineChecks {
    let config: ClusterConfig
    let node: ClusterConfig.Node

    /// As the kernel sees it, whichever NTP client keeps it so.
    static var clockIsSynchronized: Bool {
        // Swift's Glibc module leaves out <sys/timex.h>. A zeroed `struct timex` asks without setting anything.
        guard let symbol = dlsym(nil, "adjtimex") else { return false }
        let adjtimex = unsafeBitCast(symbol, to: (@convention(c) (UnsafeMutableRawPointer) -> CInt).self)
        var timex = [Int64](repeating: 0, count: 64)
        let unsynchronized: CInt = 5
        return (0..<unsynchronized).contains(adjtimex(&timex))
    }

    /// Returns a warning if the site that `roost setup` has added to Caddy lacks settings that setup would add now.
    static func caddySite() async -> Finding? {
        guard let text = try? String(contentsOfFile: SetupPaths.caddyfile, encoding: .utf8),
            Caddyfile(text).completed(needsLogFilter: await Caddy.needsLogFilter) != text
        else { return nil }
        return Finding("proxy: \(SetupPaths.caddyfile) lacks settings, so Caddy may log tokens and codes")
            .warn("Run roost setup again as root, with the same --domain or --bundle.")
    }

    /// The disk may hang, so it is measured on another thread, and given up after 10 s.
    func disk() -> [Finding] {
        let findings = Mutex<[Finding]>([])
        let done = DispatchSemaphore(value: 0)
        DispatchQueue.global().async {
            let measured: [Finding] = measureDisk()
            findings.withLock { $0 = measured }
            done.signal()
        }
        guard done.wait(timeout: .now() + .seconds(10)) == .timedOut else { return findings.withLock { $0 } }
        return [Finding("disk: it hangs or is very slow").fail("Check the disk of data_dir, and read dmesg.")]
    }

    private func measureDisk() -> [Finding] {
        // Before the first start, the directory in which the node will create its own.
        var directory = URL(fileURLWithPath: node.dataDirectory).standardizedFileURL
        while access(directory.path, F_OK) != 0, directory.path != "/" { directory.deleteLastPathComponent() }
        let space = DiskSpace(at: directory.path).map {
            Finding.space(freeBytes: $0.freeBytes, totalBytes: $0.totalBytes)
        }
        let forbidden = node.forbiddenFile.map { Finding.unwritable($0, errno: EACCES) }
        return [forbidden ?? sync(in: directory.path), space].compactMap { $0 }
    }

    /// The median of a few appends of one page.
    private func sync(in directory: String) -> Finding {
        func failure() -> Finding { .unwritable(directory, errno: errno) }
        let path = "\(directory)/.doctor-\(getpid())"
        let file = open(path, O_CREAT | O_EXCL | O_WRONLY, 0o600)
        guard file >= 0 else { return failure() }
        defer { close(file) }
        unlink(path)
        var times: [Duration] = []
        for _ in 0..<15 {
            let start = ContinuousClock.now
            guard Console.write([UInt8](repeating: 1, count: 4_096), to: file), fdatasync(file) == 0 else {
                return failure()
            }
            times.append(start.duration(to: .now))
        }
        return .sync(
            milliseconds: times.sorted()[times.count / 2] / Duration.milliseconds(1),
            electionMilliseconds: config.timing.electionMilliseconds)
    }

    /// - Parameter running: the limit of the node's process, which under a service manager is not the shell's.
    func openFiles(running: Int?) -> Finding {
        ProcessSetup.raiseFileLimit()
        return .openFiles(
            limit: running ?? sysconf(Int32(_SC_OPEN_MAX)),
            of: running == nil ? "a node started from this shell" : "the node",
            maxConnections: config.limits.maxConnections)
    }

    /// Loads them as the node does, but creates and renews none.
    func certificates() -> [Finding] {
        var config = config
        var findings: [Finding] = []
        let files = CertificateFiles(directory: node.certificates(config.security), name: node.id.name)
        if !config.security.peerTLS {
            findings.append(
                Finding("certificate: nodes talk to each other in plain text")
                    .warn(.plainPeers, "Remove security.peer_tls unless you trust everybody on the network."))
        } else if config.security.localAuthority != nil, !files.isThere {
            findings.append(Finding("certificate: the node creates its own when it starts"))
            config.security.peerTLS = false
        }
        config.security.localAuthority = nil
        let silent = Logger(label: "doctor") { _ in SwiftLogNoOpLogHandler() }
        do {
            findings += try NodeCertificates(config: config, own: node, logger: silent).inUse.map {
                Finding.certificate($0.file, starts: $0.leaf.starts, expires: $0.leaf.expires, now: Date())
            }
        } catch {
            findings.append(Finding("certificate: the node cannot start with these files").fail("\(error)"))
        }
        return findings
    }
}
