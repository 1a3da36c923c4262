import Foundation
package import Testing

/// Something of the machine that a test can't run without. `./test` installs the programs among them.
package struct Prerequisite: Sendable {
    package static let chromium = Self(
        "Debian's chromium and chromium-driver", "test -x /usr/bin/chromium && test -x /usr/bin/chromedriver")
    package static let coturn: Self = Self("coturn", "command -v turnserver")
    package static let minio = Self("MinIO and curl", "command -v minio && command -v curl")
    package static let node: Self = Self(
        "Node.js, and aiohttp for Python", "command -v node && python3 -c 'import aiohttp'")
    package static let oathtool: Self = Self("oathtool", "command -v oathtool")
    package static let openssl = Self("Debian's openssl", "test -x /usr/bin/openssl")
    package static let prlimit = Self("prlimit", "prlimit --pid=$$ --fsize=65536")
    package static let ptrace = Self(
        "the right to trace a child process", "! grep -q '[23]' /proc/sys/kernel/yama/ptrace_scope")

    // What these mount ends with their namespace.
    package static let tmpfs = Self("root, to mount a tmpfs", "unshare --mount mount -t tmpfs none /tmp")
    package static let loopDisk = Self(
        "root, e2fsprogs and a loop device, to mount an ext4",
        """
        PATH=/usr/sbin:/usr/bin:/sbin:/bin unshare --mount sh -ec '
            mount -t tmpfs none /tmp; cd /tmp; mkdir disk; mkfs.ext4 -q image 8M; mount -o loop image disk
            test -w /sys/fs/ext4/$(basename $(findmnt -no SOURCE /tmp/disk))/trigger_fs_error'
        """)

    fileprivate let name: String
    /// A shell command that succeeds where it is there.
    private let probe: String

    private init(_ name: String, _ probe: String) {
        self.name = name
        self.probe = probe
    }

    fileprivate var isThere: Bool {
        popen("(\(probe)) > /dev/null 2>&1", "r").map { pclose($0) } == 0
    }
}

extension Trait where Self == ConditionTrait {
    /// Without it the test is skipped. In CI it fails.
    package static func needs(_ prerequisite: Prerequisite) -> Self {
        .enabled("it needs \(prerequisite.name)") {
            if prerequisite.isThere { return true }
            try ForbiddenSkip.throwInCI("it needs \(prerequisite.name)")
            return false
        }
    }
}

/// Ends a test that finds only while it runs that it can't do all of its work. It has not passed; in CI it has failed.
package func skipTest(because reason: String) throws -> Never {
    try ForbiddenSkip.throwInCI(reason)
    try Test.cancel("skipped: \(reason)")
}

private struct ForbiddenSkip: Error, CustomStringConvertible {
    let description: String

    static func throwInCI(_ reason: String) throws {
        guard ProcessInfo.processInfo.environment["CI"] == "true" else { return }
        throw ForbiddenSkip(description: "no test may be skipped in CI: \(reason)")
    }
}
