internal import Foundation
internal import NIOCore
internal import RoostAPI
internal import RoostHTTPServer
internal import RoostModel
internal import RoostProtocol

/// A type that decodes some or all fields of a JSON line in an export file.
protocol LineFields: Decodable {}

/// Helpers that convert values for an exported line, and that check the values of an imported one.
extension LineFields {
    init(_ line: ByteBuffer) throws {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        self = try decoder.decode(Self.self, from: Data(line.readableBytesView))
    }

    static func seconds(_ microseconds: Int64) -> Double { Double(microseconds) / 1e6 }

    func require(_ condition: Bool, _ complaint: String) throws {
        if !condition { throw Problem.invalid(complaint) }
    }

    func valid<Value>(_ value: Value?, _ complaint: @autoclosure () -> String) throws -> Value {
        guard let value else { throw Problem.invalid(complaint()) }
        return value
    }

    func uuid<Kind>(_ text: String, _ field: String) throws -> Identifier<Kind> {
        try valid(Identifier<Kind>(text), "\(field) must be a UUID, not \(ImportReport.quoted(text))")
    }

    func userID(_ text: String, _ field: String) throws -> UserID {
        try valid(
            UsernameRules.userID(named: text), "\(field) must be a username or an id, not \(ImportReport.quoted(text))")
    }

    func choice<Choice: CaseIterable>(_ text: String, _ field: String) throws -> Choice {
        let names = Choice.allCases.map { "\($0)" }.joined(separator: " or ")
        return try valid(
            Choice.allCases.first { "\($0)" == text }, "\(field) must be \(names), not \(ImportReport.quoted(text))")
    }

    func pastTime(_ seconds: Double, _ field: String) throws -> Int64 {
        let now = Date().timeIntervalSince1970
        if seconds >= 0, seconds <= now, let time = Timestamps.microseconds(seconds) { return time }
        let cause =
            seconds < 0
            ? "is before 1970" : seconds > 50 * now ? "looks like milliseconds or a finer unit" : "is in the future"
        let shown = Int64(exactly: seconds)?.description ?? seconds.description
        throw Problem.invalid("\(field) must be in the past, in UNIX seconds: \(shown) \(cause)")
    }
}
