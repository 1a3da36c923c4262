internal import NIOCore
package import RoostModel

/// The `traceparent` of W3C Trace Context, of a trace that is sampled.
public struct TraceParent: Sendable, Equatable, LosslessStringConvertible {
    package let trace: UUID128
    package let span: UInt64

    package init(trace: UUID128, span: UInt64) { (self.trace, self.span) = (trace, span) }

    /// Nil if the text is malformed or the trace is not sampled. The standard says to carry on without it then.
    public init?(_ text: String) {
        let parts = text.utf8.prefix(56).split(separator: UInt8(ascii: "-"), omittingEmptySubsequences: false)
        guard parts.prefix(4).map(\.count) == [2, 32, 16, 2],
            // Later versions may have more parts.
            let version = Self.number(parts[0]), version != 0xff, version > 0 || parts.count == 4,
            let high = Self.number(parts[1].prefix(16)), let low = Self.number(parts[1].suffix(16)), high | low != 0,
            let span = Self.number(parts[2]), span != 0, let flags = Self.number(parts[3]), flags & 1 == 1
        else { return nil }
        trace = UUID128(high: high, low: low)
        self.span = span
    }

    public var traceID: String { trace.high.paddedHex + trace.low.paddedHex }
    public var spanID: String { span.paddedHex }
    public var description: String { "00-\(traceID)-\(spanID)-01" }

    private static func number(_ digits: some Collection<UInt8>) -> UInt64? {
        guard digits.allSatisfy({ "0123456789abcdef".utf8.contains($0) }) else { return nil }
        return UInt64(String(decoding: digits, as: UTF8.self), radix: 16)
    }
}

extension JSONObject {
    var trace: TraceParent? { self["traceparent"]?.string.flatMap { TraceParent($0) } }
}
