internal import NIOCore

// In place of Sources/RoostServer/TLS: TLS itself is OpenSSL's, which has fuzzers of its own.

package final class PeerTLS: Sendable {
    func admits(_ name: String) -> Bool { false }
    func accepting() -> any ChannelHandler { NoTLS() }
    func dialling() -> any ChannelHandler { NoTLS() }
    static func names(of channel: any Channel) throws(CertificateError) -> [String] { throw CertificateError("no TLS") }
}

struct CertificateError: Error {
    var description: String
    init(_ description: String) { self.description = description }
}

enum TLSDiagnosis {
    static func text(_ error: any Error) -> String? { nil }
}

private final class NoTLS: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
}
