package import ArgumentParser
internal import Foundation
internal import RoostBackup
internal import RoostCertificates
internal import RoostClient
internal import RoostConfig
internal import RoostSystem

/// Ends a command: one line for a person, one code for a script (sysexits.h).
package struct Failure: Error {
    package var message: String
    var exitCode: ExitCode

    package init(_ message: String, _ exitCode: ExitCode = .failure) {
        self.message = message
        self.exitCode = exitCode
    }

    /// Nil for an error that is not Roost's own.
    package init?(describing error: any Error) {
        switch error {
        case let failure as Failure: self = failure
        case let error as RoostError: self.init(error)
        case let error as ConfigError: self.init(error.description, .configuration)
        case let error as CertificateError: self.init(error.description, .cantCreate)
        case let error as NodeRunError: self.init(error.message, ExitCode(error.exitCode))
        case let error as DataClient.Refusal:
            self.init(error.detail, [401, 403].contains(error.status) ? .noPermission : .failure)
        default: return nil
        }
    }

    init(_ error: RoostError) {
        let code: ExitCode =
            switch error.code {
            case .unauthorized: .noPermission
            case .unreachable, .unavailable, .timeout, .rateLimited: .unavailable
            default: error.status == 403 ? .noPermission : .failure
            }
        self.init(error.description, code)
    }

    func exit() -> Never {
        Console.error(message)
        Foundation.exit(exitCode.rawValue)
    }
}

/// Refuses a command line that breaks a rule.
package func require(_ condition: Bool, _ message: String) throws {
    if !condition { throw Failure(message, .usage) }
}

package func require<Number: BinaryInteger>(_ option: String, _ value: Number, in range: ClosedRange<Number>) throws {
    try require(range.contains(value), "\(option) must be \(range.lowerBound) to \(range.upperBound)")
}

extension ExitCode {
    /// EX_USAGE
    package static let usage = ExitCode(64)
    /// EX_UNAVAILABLE
    package static let unavailable = ExitCode(69)
    /// EX_CANTCREAT
    package static let cantCreate = ExitCode(73)
    /// EX_IOERR
    static let ioError = ExitCode(74)
    /// EX_NOPERM
    package static let noPermission = ExitCode(77)
    /// EX_CONFIG
    static let configuration = ExitCode(78)
}

/// Runs `body`, and turns the library's errors into a line and an exit code.
func reporting<Value>(_ body: () async throws -> Value) async throws -> Value {
    do { return try await body() } catch { throw Failure(describing: error) ?? error }
}

/// Runs `body`, then `cleanUp`, even if `body` throws.
package func ensuring<Value>(_ cleanUp: () async -> Void, after body: () async throws -> Value) async throws -> Value {
    let result: Result<Value, any Error>
    do { result = .success(try await body()) } catch { result = .failure(error) }
    await cleanUp()
    return try result.get()
}
