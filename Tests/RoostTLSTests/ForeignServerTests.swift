import Crypto
import Foundation
import NIOCore
import NIOHTTP1
import NIOPosix
import RoostNode
import RoostPeers
import RoostTLS
import SwiftASN1
import Testing
import X509

@testable import RoostAPI
@testable import RoostCertificates
@testable import RoostServerTesting

/// TLS with servers and CAs that are not Roost's own.
@Suite(.timeLimit(.minutes(10))) struct ForeignServerTests {
    /// Answers a request, and then closes the socket below TLS, as Python's `http.server` does.
    private final class AbruptAnswerer: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer
        private var answer: String?

        init(_ answer: String) { self.answer = answer }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            guard let answer = answer.take() else { return }
            let tls: ChannelHandlerContext? = try? context.pipeline.syncOperations.context(handlerType: TLSHandler.self)
            context.writeAndFlush(NIOAny(ByteBuffer(string: answer))).assumeIsolated().whenComplete { _ in
                tls?.close(promise: nil)
            }
        }
    }

    @Test(arguments: ["", "content-length: 99\r\n"])
    func aWebhooksStatusCountsThoughItsBodyMayBeCutOff(length: String) async throws {
        let ca: TestAuthority = try TestAuthority()
        let tls: TLSContext = try TLSContext(identity: TestAuthority.identity(ca.issue("127.0.0.1")), trust: .nobody)
        let answer: String = "HTTP/1.0 200 OK\r\nretry-after: 7\r\n\(length)\r\n{}"
        let server: any Channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandlers(tls.accepting(), AbruptAnswerer(answer))
                }
            }.bind(host: "127.0.0.1", port: 0).get()
        defer { server.close(promise: nil) }
        let url: String = "https://127.0.0.1:\(server.localAddress?.port ?? 0)/"
        let client: OutboundClient = try OutboundClient(environment: ["SSL_CERT_FILE": ca.local.certificate])

        let sender: SignedWebhookSender = SignedWebhookSender(outbound: client, core: server.eventLoop, maxContent: 0)
        let endpoint: WebhookEndpoint = WebhookEndpoint(url: url, secrets: [[1]], allowPrivate: true)
        let event: WebhookRequest = WebhookRequest(
            to: endpoint, id: "1", body: ByteBuffer(), timeoutMilliseconds: 300_000)
        let expected: WebhookResponse = WebhookResponse(
            status: 200, body: ByteBuffer(string: "{}"), retryAfterSeconds: 7)
        #expect(await sender.send(event, at: 0) == .success(expected))

        // A file from a bucket must never be taken for whole.
        await #expect(throws: OutboundError.self) {
            try await client.send(
                OutboundRequest(method: .GET, url: url, timeoutMilliseconds: 300_000, allowPrivate: true))
        }
    }

    /// A CA whose certificate is signed by a root that nobody else knows.
    private func intermediate(_ name: String) throws -> CertificateAuthority {
        let key: P256.Signing.PrivateKey = P256.Signing.PrivateKey()
        let certificate: Certificate = try Certificate(
            version: .v3, serialNumber: Certificate.SerialNumber(), publicKey: Certificate.PrivateKey(key).publicKey,
            notValidBefore: Date() - 86_400, notValidAfter: Date() + 86_400,
            issuer: DistinguishedName { CommonName("root") }, subject: DistinguishedName { CommonName(name) },
            signatureAlgorithm: .ecdsaWithSHA256,
            extensions: Certificate.Extensions { Critical(BasicConstraints.isCertificateAuthority(maxPathLength: 0)) },
            issuerPrivateKey: Certificate.PrivateKey(P256.Signing.PrivateKey()))
        return try CertificateAuthority(
            certificatePEM: certificate.serializeAsPEM().pemString + "\n", keyPEM: key.pemRepresentation)
    }

    @Test func anIntermediateCAIsTrustedWithoutItsRoot() throws {
        let (issuing, sibling) = try (intermediate("issuing"), intermediate("sibling"))
        let leaf = try issuing.issue(["localhost"])
        let identity: TLSIdentity = try TLSIdentity(
            chain: TLSCertificate.all(inPEM: Array((leaf.certificatePEM + issuing.certificatePEM).utf8)),
            keyPEM: Array(leaf.keyPEM.utf8))
        func outcome(trusting ca: CertificateAuthority) throws -> TLSPair.End.Event? {
            let trust: TLSContext.Trust = .system(and: try TLSCertificate.all(inPEM: Array(ca.certificatePEM.utf8)))
            let pair: TLSPair = try TLSPair(
                client: TLSContext(trust: trust).dialling(host: "localhost"),
                server: TLSContext(identity: identity, trust: .nobody).accepting())
            try pair.talk()
            return pair.client.events.first
        }
        #expect(try outcome(trusting: issuing) == .secured(nil))
        #expect(try outcome(trusting: sibling) == .failed(.refused(.unknownAuthority)))
    }
}
