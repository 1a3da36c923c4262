import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("roost bench") struct BenchTests {
        @Test(.timeLimit(.minutes(6))) func phonesVisitAClusterWithDefaultSettings() async throws {
            let log: String = NSTemporaryDirectory() + "roost-bench-test-\(newID())"
            defer {
                for suffix in [".out", ".err"] { try? FileManager.default.removeItem(atPath: log + suffix) }
            }
            let program: String = try RoostProgram.path()
            let load: [String] = ["--users", "4", "--conversations", "2", "--warmup", "0", "--duration", "1"]
            let child = try ChildProcess(
                program, ["bench", "--phones", "--compare", program, "--cluster-sizes", "3"] + load, log: log)
            #expect(try await child.exited(within: .seconds(240)) == .code(0), "\(child.errors)")
            #expect(child.output.contains("a visit"))
        }
    }
}
