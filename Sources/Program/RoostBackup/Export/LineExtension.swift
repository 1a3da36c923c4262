internal import NIOCore
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostProtocol

/// The line extensions of all features. Exports and imports call each of them in the same way.
let lineExtensions: [any LineExtension] = [
    ThreadLines(), PollLines(), PreviewLines(), CallLines(), ButtonLines(), AgentLines(), ScheduledLines(),
]

/// Writes and reads the fields that one feature of messages, such as threads or polls, has in the lines of an export
/// file. Each implementation is in the folder of its feature, and has only the methods that it needs. See
/// docs/internals/decisions/0050-message-extensions.md.
protocol LineExtension: Sendable {
    /// The names of the feature's fields in a message's line. The extension is asked to read only lines that have one
    /// of them.
    var messageFields: [String] { get }
    var memberFields: [String] { get }

    // MARK: Exporting

    /// Returns a JSON object with the fields that a message's line needs besides those that clients get.
    /// - Parameter reader: the user for whom the export is made, if it has only what they can see.
    func fields(of message: Message, for reader: UserID?, from client: DataClient) async throws -> JSONText?
    /// Returns, for each of these members, a JSON object with further fields for their line.
    func fields(ofMembers users: [UserID], in conversation: ConversationID, from client: DataClient) async throws
        -> [UserID: JSONText]

    // MARK: Importing

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws
    func check(member line: ByteBuffer) throws
    /// Called once all lines of a conversation have been read, and before its messages are sorted.
    func prepare(_ plan: inout ConversationPlan, report: inout ImportReport)
    /// Completes a message just before it is sent.
    /// - Parameter root: the cluster's seq of the first message of this message's thread, if the cluster has that
    ///   message.
    func complete(_ details: inout MessageDetails, root: UInt64?)
    /// Returns the commands to apply after the conversation's messages are imported, and before its members are. They
    /// must be safe to repeat.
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
    /// The changes that are applied to the message after it is sent, such as its reactions. Each has a name that
    /// distinguishes it from the others.
    var markings: [(name: String, kind: MessageChange.Kind)] = []
    /// The file's seq of the first message of the thread that this message is in.
    var root: Int128?
    /// The pictures that the message shows besides its attachments, such as that of a link preview.
    var pictures: [Attachment] = []
    /// The notes about this line for the import's report.
    var notes: [(topic: ImportReport.Topic, text: String)] = []

    var details: MessageDetails {
        get { message.details ?? MessageDetails() }
        set { message.details = newValue }
    }

    /// Reads one feature's fields from the line into `details`, and checks them as a node checks a client's message.
    /// - Parameter asReceived: reads instead the fields that only a node may set, in the form in which clients receive
    ///   them.
    mutating func read(_ kind: any JSONExtension.Type, in line: ByteBuffer, asReceived: Bool = false) throws(Problem) {
        var whole = details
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
