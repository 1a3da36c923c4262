import NIOCore
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

@testable import RoostChat

/// What becomes of a message's link preview and of its picture.
@Suite(.simulated) struct PreviewTests {
    private let url: String = "https://shop.example/tea"
    private let world: World
    private let group: ConversationID
    private let ada: SimulationSession
    private let bob: SimulationSession

    init() throws {
        world = try World(seed: 1) {
            $0.features.files.sweepSeconds = 1
            $0.features.beforeSend = BeforeSendConfig(endpoint: WebhookEndpoint(url: "http://a"))
        }
        world.cluster.features.webhooks.answer = { call in
            let isCensored: Bool = String(buffer: call.events[0].data).contains("spam")
            let verdict: String = isCensored ? #"{"action":"replace","content":"***"}"# : #"{"action":"accept"}"#
            return WebhookResponse(status: 200, body: ByteBuffer(string: verdict))
        }
        group = try world.conversation(.group, "ada", "bob")
        ada = try #require(try world.device("ada", "phone").session)
        bob = try #require(try world.device("bob", "phone").session)
    }

    private func preview(_ title: String = "oolong", picture: FileID? = nil) -> LinkPreview? {
        LinkPreview(url: url, title: title, file: picture)
    }

    private func id(_ number: UInt64) -> MessageID { MessageID(UUID128(high: 7, low: number)) }
    private func json(_ text: String) -> ByteBuffer { ByteBuffer(string: "\"\(text)\"") }

    private func awaitAnswer(to ask: () -> Void) {
        let answers: Int = ada.accepted.count + ada.errors.count
        ask()
        #expect(world.run(10_000) { ada.accepted.count + ada.errors.count > answers })
    }

    private func send(_ number: UInt64, _ preview: LinkPreview?, before text: String = "", ttl: UInt32? = nil) {
        var details: MessageDetails = MessageDetails(ttl: ttl)
        details.preview = preview
        let send = ClientSend(id: id(number), conversation: group, content: json("\(text) \(url)"), details: details)
        awaitAnswer { ada.send([send]) }
    }

    private func change(_ number: UInt64, of seq: UInt64, _ kind: ClientChange.Kind) {
        awaitAnswer { ada.change(ClientChange(id: id(number), conversation: group, target: seq, kind: kind)) }
    }

    private func history() throws -> [Message] {
        try world.read(HistoryRead(of: group, for: world.user("bob"), before: .max, after: nil, limit: 50)).get()
    }

    private func logsHaveTitle() throws -> Bool {
        try world.cluster.nodeIDs.compactMap(world.cluster.disk).contains {
            try $0.logTexts(of: world.cluster.partition(of: group)).contains { $0.contains("oolong") }
        }
    }

    @Test func aPreviewStaysAsLongAsItsLink() throws {
        let picture: FileID = try world.upload(by: "ada")
        let sent: LinkPreview? = preview(picture: picture)
        send(1, sent)
        change(2, of: 1, .edit(type: "text", content: json("See \(url).")))
        world.run(3_000)
        #expect(try history().map { $0.details?.preview } == [sent] && history().first?.attachments == [])
        #expect(try world.readers(of: picture) == ["ada", "bob"] && logsHaveTitle())

        change(3, of: 1, .edit(type: "text", content: json("See \(url)pot.")))
        #expect(try history().map { $0.details?.preview } == [nil] && world.readers(of: picture).isEmpty)
        world.run(4_000)
        #expect(bob.messages.map { $0.details?.preview } == [sent, sent, nil])
        #expect(try world.stage(of: picture) == .removed && !logsHaveTitle())
        world.expectAgreement()
    }

    @Test func aPictureGoesWithItsMessage() throws {
        let pictures: [FileID] = try (0..<4).map { _ in try world.upload(by: "ada") }
        for number in 0..<3 { send(UInt64(number), preview(picture: pictures[number]), ttl: number == 2 ? 5 : nil) }
        send(3, preview("sencha", picture: pictures[3]))
        change(4, of: 2, .delete)
        _ = world.propose(Command(RaiseFloorsCommand([FloorRaise(conversation: group, seq: 1)])))
        world.run(10_000)
        #expect(pictures.map(world.stage) == [.removed, .removed, .removed, .stored])
        #expect(try history().compactMap { $0.details?.preview?.title } == ["sencha"] && !logsHaveTitle())

        // A repeat is recognised although the text and the picture are gone.
        send(1, preview(picture: pictures[1]))
        #expect(ada.accepted.last?.seq == 2 && ada.errors.isEmpty)
        world.expectAgreement()
    }

    @Test func aMessageOutlivesAPictureThatIsGone() throws {
        let (gone, foreign): (FileID, FileID) = (try world.upload(by: "ada"), try world.upload(by: "bob"))
        #expect(world.propose(Command(FileCommand(gone, .release([])))) == .done)
        send(1, preview(picture: gone))
        send(1, preview(picture: gone))
        send(2, preview(picture: foreign))
        #expect(ada.accepted.map(\.seq) == [1, 1, 2])
        #expect(try history().map { $0.details?.preview } == [preview(), preview()])
        #expect(try world.readers(of: foreign) == ["bob"])
        send(1, preview("sencha"))
        #expect(ada.errors.map(\.code) == [.idReused])
    }

    @Test func aPictureIsAnImage() throws {
        send(1, preview(picture: try world.upload(by: "ada", type: "text/html")))
        #expect(ada.errors.map(\.code) == [.invalidField] && ada.errors.first?.detail.contains("file_id") == true)
    }

    @Test func anApplicationThatRemovesTheLinkRemovesItsPreview() throws {
        let picture: FileID = try world.upload(by: "ada")
        for _ in 0..<2 { send(1, preview(picture: picture), before: "spam") }
        #expect(try ada.accepted.map(\.seq) == [1, 1] && history().map { $0.details?.preview } == [nil])
        #expect(try world.readers(of: picture) == ["ada"])
    }
}
