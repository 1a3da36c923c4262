package import Logging
internal import NIOCore
package import RoostCertificates
internal import RoostSystem
internal import RoostTLS

/// TLS for the client and admin ports: versions 1.2 and 1.3, forward-secret AEAD ciphers, no client certificates.
///
/// Handshakes run on threads of low priority. Those between nodes stay on the event loop, where clients cannot delay
/// them.
package final class ListenerTLS: Sendable {
    private struct Loaded {
        var context: TLSContext
        var leaf: LeafCertificate
    }

    /// The most handshakes that may wait for a thread, which is about a second of work. Further clients get the alert
    /// `internal_error`.
    private static let maxWaitingHandshakes = 1_024

    private let handshakes: HandshakeQueue
    private let files: ReloadedFiles<Loaded>
    package let certificate: String

    /// - Parameters:
    ///   - certificate: path of the chain in PEM, the server's own first.
    ///   - key: path of its key in PEM.
    package init(certificate: String, key: String) throws(CertificateError) {
        self.certificate = certificate
        files = try ReloadedFiles([certificate, key]) { () throws(CertificateError) in
            let context = try TLSContext.read(
                certificate: certificate, key: key, trust: .nobody, versions: .from12, protocols: ["http/1.1"])
            return Loaded(context: context, leaf: try LeafCertificate.read(certificate))
        }
        handshakes = HandshakeQueue(
            threads: min(4, max(1, System.coreCount / 2)), capacity: Self.maxWaitingHandshakes,
            beforeStep: Scheduling.giveWay)
    }

    package var leaf: LeafCertificate { files.value.leaf }
    package func look(_ logger: Logger) -> Bool { files.look(logger) }
    func handler() -> TLSHandler { files.value.context.accepting(on: handshakes) }
}

/// Gives each read of a socket a buffer of its own. TLS copies out of it, so an idle connection need not keep it.
struct PassingReadBuffers: RecvByteBufferAllocator {
    private var sizes: AdaptiveRecvByteBufferAllocator
    private var hasRead = false

    init(sizes: AdaptiveRecvByteBufferAllocator) { self.sizes = sizes }

    /// NIO keeps a connection's first buffer for good.
    func buffer(allocator: ByteBufferAllocator) -> ByteBuffer {
        hasRead ? sizes.buffer(allocator: allocator) : allocator.buffer(capacity: 16)
    }

    /// True makes NIO ask for a new buffer.
    mutating func record(actualReadBytes: Int) -> Bool {
        if hasRead { _ = sizes.record(actualReadBytes: actualReadBytes) }
        hasRead = true
        return true
    }
}
