internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostProtocol
internal import RoostServer

/// Exports and imports call all of these alike.
let lineExtensions: [any LineExtension] = [
    ThreadLines(), PollLines(), PreviewLines(), CallLines(), ButtonLines(), AgentLines(), ScheduledLines(),
]

/// A message extension's fields in the lines of an export. Each lives in the folder of its feature, and implements only
/// what it needs. See docs/internals/decisions/0050-message-extensions.md.
protocol LineExtension: Sendable {
    /// Its fields in a message's line. It is asked to read only lines that have one of them.
    var messageFields: [String] { get }
    var memberFields: [String] { get }

    // MARK: Exporting

    /// An object with the fields that a message's line needs besides those that clients get.
    /// - Parameter reader: set if the export has only what this user can see.
    func fields(of message: Message, for reader: UserID?, from client: DataClient) async throws -> JSONText?
    /// Objects with further fields for these members' lines.
    func fields(ofMembers users: [UserID], in conversation: ConversationID, from client: DataClient) async throws
        -> [UserID: JSONText]

    // MARK: Importing

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws
    func check(member line: ByteBuffer) throws
    /// Called once a conversation has all its lines, and before its messages are sorted.
    func prepare(_ plan: inout ConversationPlan, report: inout ImportReport)
    /// Completes a message just before it is sent.
    /// - Parameter root: the cluster's seq of the message that `ImportedMessage.root` names, if the cluster has it.
    func complete(_ details: inout MessageDetails, root: UInt64?)
    /// What is applied after the conversation's messages, and before its members. It must be safe to repeat.
    func commands(after job: ConversationImport) throws -> [Command]
}

extension LineExtension {
    var memberFields: [String] { [] }
    func fields(of message: Message, for reader: UserID?, from client: DataClient) async throws -> JSONText? { nil }
    func fields(ofMembers users: [UserID], in conversation: ConversationID, from client: DataClient) async throws
        -> [UserID: JSONText]
    {
        [:]
    }
    func check(member line: ByteBuffer) throws {}
    func prepare(_ plan: inout ConversationPlan, report: inout ImportReport) {}
    func complete(_ details: inout MessageDetails, root: UInt64?) {}
    func commands(after job: ConversationImport) throws -> [Command] { [] }
}

/// All that an import takes from a message's line.
struct ImportedMessage {
    var message: Message
    /// The changes that follow it, such as its reactions. Each has a name that tells it from the others.
    var markings: [(name: String, kind: MessageChange.Kind)] = []
    /// The file's seq of the message at which its thread begins.
    var root: Int128?
    /// The files that its extension values show.
    var pictures: [Attachment] = []
    /// What the report says about the line.
    var notes: [(topic: ImportReport.Topic, text: String)] = []

    var details: MessageDetails {
        get { message.details ?? MessageDetails() }
        set { message.details = newValue }
    }

    /// Reads and checks fields as a node does those of a client's send.
    /// - Parameter asReceived: reads instead what only a node may write.
    mutating func read(_ kind: any JSONExtension.Type, in line: ByteBuffer, asReceived: Bool = false) throws(Problem) {
        var whole: MessageDetails = details
        do throws(FrameError) {
            try JSONObject.read(line) { (json: JSONObject) throws(FrameError) in
                try asReceived ? kind.read(received: json, into: &whole) : kind.read(sent: json, into: &whole)
            }
        } catch {
            throw .invalid(error.detail)
        }
        details = whole
    }
}
