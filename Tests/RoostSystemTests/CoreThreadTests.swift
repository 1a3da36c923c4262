import Foundation
import NIOCore
import NIOPosix
import RoostSystem
import Testing

@Suite struct CoreThreadTests {
    private static let message = "an actor was entered from another thread"

    @Test func theLoopItselfPasses() async throws {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        try await loop.submit(CoreThread.check(of: loop)).get()
    }

    @Test func anotherThreadEndsTheProcessAndLeavesAReport() async throws {
        let path = NSTemporaryDirectory() + "roost-isolation-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: path) }
        await #expect(processExitsWith: .failure) { [path = path as String] in
            setenv(CoreThread.reportVariable, path, 1)
            CoreThread.check(of: MultiThreadedEventLoopGroup.singleton.next())()
        }
        let report = try String(contentsOfFile: path, encoding: .utf8)
        #expect(report.hasPrefix(Self.message))
    }
}
