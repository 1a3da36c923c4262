import Foundation
import NIOCore
import NIOPosix
import Testing

@testable import RoostLab

extension ProcessSuite {
    @Suite("Link previews") struct PreviewTests {
        private static let picture: String = "GIF89aA\0B\0 and the pixels"

        /// Answers with the picture, or with a page that names it.
        private final class Site: ChannelInboundHandler, Sendable {
            typealias InboundIn = ByteBuffer

            func channelRead(context: ChannelHandlerContext, data: NIOAny) {
                let page: String = #"<meta property="og:title" content="Tea"><meta property="og:image" content="/tea">"#
                let body: String = String(buffer: unwrapInboundIn(data)).hasPrefix("GET /tea ") ? picture : page
                let head: String = "HTTP/1.1 200 OK\r\ncontent-type: text/html\r\ncontent-length: \(body.utf8.count)"
                context.channel.writeAndFlush(ByteBuffer(string: head + "\r\n\r\n" + body), promise: nil)
            }
        }

        @Test("The picture is an upload of the sender, and reaches the readers", .timeLimit(.minutes(6)))
        func sharing() async throws {
            let site: any Channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .childChannelInitializer { $0.pipeline.addHandler(Site()) }.bind(host: "127.0.0.1", port: 0).get()
            defer { site.close(promise: nil) }
            let host: String = "127.0.0.1:\(site.localAddress?.port ?? 0)"
            let settings: String = """
                \(ProcessCluster.defaults),"partitions":2,"timing":{"http_timeout_ms":60000},
                "files":{"min_free_bytes":0,"bytes_per_day_user":40},"previews":{"enabled":true,"allow_hosts":["\(host)"]}
                """
            try await ProcessCluster.run(nodes: 1, settings: settings) { cluster in
                let (ada, bob) = (try await cluster.account("ada"), try await cluster.account("bob"))
                let talk: String = try await cluster.conversation("group", ada, with: [bob])
                func ask() async throws -> HTTPResult {
                    try await cluster.api(0, "POST", "previews", body: #"{"url":"http://\#(host)/"}"#, token: ada.token)
                }
                let preview: HTTPResult = try await ask()
                let file: String = try #require(preview.json["file_id"].string)
                #expect(try await cluster.locate(file, for: bob).status == 404)
                let fields: String = String(decoding: preview.body, as: UTF8.self)
                try await cluster.say(#""content":"http://\#(host)/","preview":\#(fields)"#, in: talk, by: ada)
                let address: String = try #require(try await cluster.locate(file, for: bob).headers["location"])
                let download: HTTPResult = try await cluster.transfer(0, "GET", address)
                #expect(download.body == Array(Self.picture.utf8) && download.headers["content-type"] == "image/gif")

                // The allowance has no room for a second picture.
                let second: HTTPResult = try await ask()
                #expect(second.json["title"].string == "Tea" && second.json["file_id"].string == nil)
            }
        }
    }
}
