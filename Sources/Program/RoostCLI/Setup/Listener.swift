internal import Foundation
internal import NIOCore

/// A TCP socket that listens on this machine, as `/proc` shows it.
struct Listener: Equatable {
    let port: Int
    let userID: Int
    /// The process that holds the socket. It is nil for another user's process, which only root can see.
    var processID: Int?
    var program: String?

    /// Returns the sockets that listen on these ports, at any address.
    static func all(on ports: Set<Int>) -> [Listener] {
        sockets(on: ports).map { port, user, inode in
            let process = holder(ofSocket: inode)
            let program = process.map { text(of: "/proc/\($0)/comm").trimmingCharacters(in: .newlines) }
            return Listener(port: port, userID: user, processID: process, program: program)
        }
    }

    /// Returns the users whose sockets listen on this port, at any address.
    static func userIDs(on port: Int) -> Set<Int> { Set(sockets(on: [port]).map(\.user)) }

    private static func sockets(on ports: Set<Int>) -> [(port: Int, user: Int, inode: Substring)] {
        ["/proc/net/tcp", "/proc/net/tcp6"].flatMap(listeningLines).compactMap { line in
            // The columns are described in the kernel's Documentation/networking/proc_net_tcp.rst.
            let columns = line.split(separator: " ")
            guard columns.count > 9, let port = Int(columns[1].suffix(4), radix: 16), ports.contains(port),
                let user = Int(columns[7])
            else { return nil }
            return (port, user, columns[9])
        }
    }

    /// A busy server has a line for each of its connections too, so the lines are filtered before they become strings.
    private static func listeningLines(in path: String) -> [String] {
        guard let file = fopen(path, "re") else { return [] }
        defer { fclose(file) }
        let listeningState = " 0A "
        return withUnsafeTemporaryAllocation(of: CChar.self, capacity: 512) { buffer in
            var lines: [String] = []
            while let line = fgets(buffer.baseAddress, Int32(buffer.count), file) {
                if strstr(line, listeningState) != nil { lines.append(String(cString: line)) }
            }
            return lines
        }
    }

    /// Returns whether another socket keeps a server from listening at this address.
    static func isInUse(host: String, port: Int) -> Bool {
        guard let address = try? SocketAddress.makeAddressResolvingHost(host, port: port) else { return false }
        return address.withSockAddr { pointer, size in
            let probe = socket(Int32(pointer.pointee.sa_family), Int32(SOCK_STREAM.rawValue), 0)
            defer { close(probe) }
            var isOn: Int32 = 1
            setsockopt(probe, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))
            return bind(probe, pointer, socklen_t(size)) != 0 && errno == EADDRINUSE
        }
    }

    private static func holder(ofSocket inode: Substring) -> Int? {
        let files = FileManager.default
        let processes = ((try? files.contentsOfDirectory(atPath: "/proc")) ?? []).compactMap { Int($0) }
        return processes.sorted().first { process in
            let folder = "/proc/\(process)/fd"
            return ((try? files.contentsOfDirectory(atPath: folder)) ?? []).contains {
                (try? files.destinationOfSymbolicLink(atPath: "\(folder)/\($0)")) == "socket:[\(inode)]"
            }
        }
    }

    /// Reads a file of `/proc`. Such files report a size of 0, so they must be read in parts until they end.
    private static func text(of path: String) -> String {
        guard let file = FileHandle(forReadingAtPath: path) else { return "" }
        defer { try? file.close() }
        var data = Data()
        while let part = try? file.read(upToCount: 65_536), !part.isEmpty { data += part }
        return String(decoding: data, as: UTF8.self)
    }
}
