import NIOCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostSamples

/// The field `preview` of a send.
@Suite struct PreviewFrameTests {
    private func read(_ preview: String) throws(FrameError) -> LinkPreview? {
        let text: String = #"{"op":"send","to_user":"bob","content":"a","preview":\#(preview)}"#
        let frame: ClientFrame = try ClientFrame(parsing: ByteBuffer(string: text), contentLimit: 100)
        return if case .send(let send) = frame { send.details?.preview } else { nil }
    }

    @Test func theSiteComesFromTheURL() throws {
        let given: String =
            #"{"url":"https://Bücher.example/a","title":"お茶","description":null,"site":"bank.example","file_id":null}"#
        let preview: LinkPreview = try #require(try read(given))
        #expect(preview.site == "xn--bcher-kva.example")
        #expect(preview == LinkPreview(url: "https://Bücher.example/a", title: "お茶"))
        #expect(try read("null") == nil)
    }

    @Test(arguments: [
        (#""https://shop.example""#, "preview must be an object"), ("{}", "preview.url must be"),
        (#"{"url":"javascript:alert(1)"}"#, "preview.url must be an http:// or https:// URL of at most 2048 bytes"),
        (#"{"url":"https://a","title":7}"#, "preview.title must be"),
        (#"{"url":"https://a","file_id":"a"}"#, "preview.file_id must be a UUID"),
        (
            #"{"url":"https://a","description":"\#(String(repeating: "ü", count: 513))"}"#,
            "preview.description must be null or a string of at most 1024 bytes"
        ),
    ])
    func anErrorNamesTheField(given: String, detail: String) {
        let error: FrameError? = #expect(throws: FrameError.self) { try read(given) }
        #expect(error?.code == .invalidField && error?.detail.hasPrefix(detail) == true, "\(error as Any)")
    }
}
