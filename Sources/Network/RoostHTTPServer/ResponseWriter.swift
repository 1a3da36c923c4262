internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostSystem

/// Writes the responses of one connection, and knows whether the kernel has taken all of them.
final class ResponseWriter {
    enum Progress {
        /// A part of a streamed body has been written, and the next part is about to follow.
        case part
        /// A streamed body cannot be finished, so the connection must be closed.
        case brokenOff
        /// The response has ended, whether it was written completely or has failed.
        case done
    }

    private let origins: CrossOrigin?
    private var unwritten = 0

    init(origins: CrossOrigin?) { self.origins = origins }

    var isWriting: Bool { unwritten > 0 }

    /// Sends `100 Continue` if the client waits for that before it sends the request's body.
    func invite(bodyOf head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        guard head.version == .http1_1, head.headers["expect"].contains(where: { $0.lowercased() == "100-continue" })
        else { return }
        context.writeAndFlush(Self.wrap(.head(.init(version: head.version, status: .continue))), promise: nil)
    }

    /// Writes a response, and reports each step to `progress`.
    /// - Parameter head: the head of the request, or nil if no request was read.
    func write(
        _ reply: Response, to head: HTTPRequestHead?, closes: Bool, _ context: ChannelHandlerContext,
        progress: @escaping (Progress) -> Void
    ) {
        var headers = reply.headers
        origins?.add(to: &headers, for: head)
        // Without `no-store`, a browser may show one user's cached response to the next user.
        if !headers.contains(name: "cache-control") { headers.add(name: "cache-control", value: "no-store") }
        headers.add(name: "date", value: HTTPHeaders.date(time(nil)))
        let length = reply.body.readableBytes + (reply.rest?.range.count ?? 0)
        headers.replaceOrAdd(name: "content-length", value: String(length))
        if closes, reply.status != .switchingProtocols { headers.replaceOrAdd(name: "connection", value: "close") }
        if !closes, head?.version == .http1_0 { headers.replaceOrAdd(name: "connection", value: "keep-alive") }
        let response = HTTPResponseHead(version: head?.version ?? .http1_1, status: reply.status, headers: headers)
        context.write(Self.wrap(.head(response)), promise: nil)
        unwritten += 1
        let written = context.eventLoop.makePromise(of: Void.self)
        written.futureResult.assumeIsolated().whenComplete { _ in
            reply.held?.set(nil)
            self.unwritten -= 1
            progress(.done)
        }
        guard head?.method != .HEAD, length > 0 else {
            return context.writeAndFlush(Self.wrap(.end(nil)), promise: written)
        }
        write(reply.body, then: reply.rest, written, context, progress)
    }

    /// Writes one part of a body, and then the rest. The next part is read only once the kernel has taken the current
    /// one.
    private func write(
        _ part: ByteBuffer, then rest: StreamedBody?, _ written: EventLoopPromise<Void>,
        _ context: ChannelHandlerContext, _ progress: @escaping (Progress) -> Void
    ) {
        guard let rest, !rest.range.isEmpty else {
            context.write(Self.wrap(.body(.byteBuffer(part))), promise: nil)
            return context.writeAndFlush(Self.wrap(.end(nil)), promise: written)
        }
        let eventLoop = context.eventLoop
        let next = context.writeAndFlush(Self.wrap(.body(.byteBuffer(part))))
            .flatMap { eventLoop.makeFutureWithTask { try await rest.read(rest.range) } }
        next.assumeIsolated().whenComplete { result in
            guard case .success(let part) = result, context.channel.isActive else {
                progress(.brokenOff)
                return written.fail(ChannelError.ioOnClosedChannel)
            }
            progress(.part)
            let rest = StreamedBody(range: rest.range.dropFirst(part.readableBytes), read: rest.read)
            self.write(part, then: rest, written, context, progress)
        }
    }

    /// Writes the response `101 Switching Protocols`, and replaces the pipeline's HTTP handlers with those of the
    /// upgrade.
    func switchProtocols(
        by upgrade: HTTPUpgrade, version: HTTPVersion, removing front: any RemovableChannelHandler,
        _ context: ChannelHandlerContext
    ) {
        let response = HTTPResponseHead(version: version, status: .switchingProtocols, headers: upgrade.headers)
        context.write(Self.wrap(.head(response)), promise: nil)
        context.writeAndFlush(Self.wrap(.end(nil)), promise: nil)
        let channel = context.channel
        let pipeline = context.pipeline.syncOperations
        guard let decoder = try? pipeline.context(handlerType: ByteToMessageHandler<HTTPRequestDecoder>.self),
            let encoder = try? pipeline.context(handlerType: HTTPResponseEncoder.self)
        else {
            upgrade.abandon()
            return context.close(promise: nil)
        }
        // The encoder is removed first, because the new handlers may write while they are added. The decoder is removed
        // last, because it then passes on the bytes that were received after the request.
        pipeline.removeHandler(context: encoder, promise: nil)
        pipeline.removeHandler(front, promise: nil)
        do { try upgrade.install(channel) } catch { return context.close(promise: nil) }
        pipeline.removeHandler(context: context, promise: nil)
        let removed = channel.eventLoop.makePromise(of: Void.self)
        removed.futureResult.whenComplete { _ in
            // Reading is turned on before the event is fired, because the new handlers may react by turning it off
            // again.
            channel.setReading(true)
            channel.pipeline.fireChannelReadComplete()
        }
        pipeline.removeHandler(context: decoder, promise: removed)
    }

    private static func wrap(_ part: HTTPServerResponsePart) -> NIOAny { NIOAny(part) }
}
