public import NIOCore
public import RoostModel

/// A frame from a client. Each operation is one type that conforms to `ClientOperation`.
public enum ClientFrame: Sendable, Equatable {
    case send(ClientSend)
    case ack(ClientAck)
    case read(ClientRead)
    case change(ClientChange)
    case signal(ClientSignal)
    case focus(ClientFocus)
    case subscribe(ClientSubscription)
    case token(ClientToken)
    case ping(ClientPing)

    /// The most frequent first.
    static let operations: [any ClientOperation.Type] = [
        ClientSend.self, ClientAck.self, ClientRead.self, ClientChange.self, ClientSignal.self, ClientFocus.self,
        ClientSubscription.self, ClientToken.self, ClientPing.self,
    ]
    private static let byOp = operations.flatMap { operation in operation.ops.map { (op: $0, operation: operation) } }

    /// Reads the readable bytes of `text`. Content longer than `contentLimit` bytes is `too_large`.
    /// - Parameter userID: turns a username into an id, for fields that take both.
    public init(parsing text: ByteBuffer, contentLimit: Int, userID: @escaping (String) -> UserID? = { _ in nil })
        throws(FrameError)
    {
        self = try JSONObject.read(text) { json throws(FrameError) in
            do throws(FrameError) {
                let op: String = try json.optional("op") ?? "send"
                guard let operation = Self.byOp.first(where: { $0.op == op })?.operation else {
                    throw FrameError(code: .unknownOp, detail: "unknown op")
                }
                return try operation.parse(
                    json, ClientInput(op: op, text: text, contentLimit: contentLimit, userID: userID))
            } catch {
                throw FrameError(code: error.code, detail: error.detail, id: json.readableID)
            }
        }
    }
}

/// One thing that a client can ask for: its fields, its JSON form, and samples for round trips and the fuzzer.
protocol ClientOperation: TextFrame, Sendable {
    /// The values of `op` that it reads.
    static var ops: [String] { get }
    var frame: ClientFrame { get }
    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError)
    static func sample(using source: inout SampleSource) -> Self
}

extension ClientOperation {
    package var op: String { Self.ops[0] }

    /// Keeps the operation out of an existential, which would cost an allocation.
    fileprivate static func parse(_ json: JSONObject, _ input: ClientInput) throws(FrameError) -> ClientFrame {
        try Self(json, input).frame
    }
}

/// What reading an operation needs besides its fields.
struct ClientInput {
    var op = "send"
    var text: ByteBuffer
    var contentLimit: Int
    var userID: (String) -> UserID?
    var needsTarget = true
}

extension JSONObject {
    /// An id that can be read goes into every answer, whatever else is wrong.
    var readableID: MessageID? { self["id"].flatMap(MessageID.init(json:)) }
}
