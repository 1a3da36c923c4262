package import NIOCore
package import RoostModel

/// A frame from a client. Each operation is one type that conforms to `ClientOperation`.
package enum ClientFrame: Sendable, Equatable {
    case send(ClientSend)
    case ack(ClientAck)
    case read(ClientRead)
    case change(ClientChange)
    case signal(ClientSignal)
    case focus(ClientFocus)
    case subscribe(ClientSubscription)
    case token(ClientToken)
    case ping(ClientPing)
    case call(ClientCall)
    case overview(ClientOverview)
    case describe(ClientDescribe)

    /// The most frequent first.
    static let operations: [any ClientOperation.Type] = [
        ClientSend.self, ClientAck.self, ClientRead.self, ClientChange.self, ClientSignal.self, ClientFocus.self,
        ClientSubscription.self, ClientToken.self, ClientPing.self, ClientCall.self, ClientOverview.self,
        ClientDescribe.self,
    ]
    private static let byOp = operations.flatMap { operation in operation.ops.map { (op: $0, operation: operation) } }

    /// Reads the readable bytes of `text`. Content longer than `contentLimit` bytes is `too_large`.
    /// - Parameter userID: turns a username into an id, for fields that take both.
    package init(parsing text: ByteBuffer, contentLimit: Int, userID: @escaping (String) -> UserID? = { _ in nil })
        throws(FrameError)
    {
        do throws(FrameError) {
            self = try JSONObject.read(text) { json throws(FrameError) in
                let op: String = try json.optional("op") ?? "send"
                guard let operation = Self.byOp.first(where: { $0.op == op })?.operation else {
                    throw FrameError(code: .unknownOp, detail: "unknown op")
                }
                return try operation.parse(
                    json, ClientInput(op: op, text: text, contentLimit: contentLimit, userID: userID))
            }
        } catch {
            throw FrameError(code: error.code, detail: error.detail, id: Self.id(inRefused: text))
        }
    }

    /// Without its id, a client cannot tell which frame has failed, and sends it again for ever. So this follows only
    /// brackets and quotes, and finds the id whatever else is wrong: half an emoji, `NaN`, deep nesting.
    private static func id(inRefused text: ByteBuffer) -> MessageID? {
        text.withUnsafeReadableBytes { bytes in
            var (depth, at, id) = (0, 0, MessageID?.none)
            var (lastString, key) = (String?.none, String?.none)
            while at < bytes.count {
                switch bytes[at] {
                case UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
                case UInt8(ascii: "}"), UInt8(ascii: "]"): depth -= 1
                case UInt8(ascii: ":") where depth == 1: key = lastString
                case UInt8(ascii: ",") where depth == 1: key = nil
                case UInt8(ascii: "\""):
                    let start = at
                    repeat {
                        at += bytes[at] == UInt8(ascii: "\\") ? 2 : 1
                    } while at < bytes.count && bytes[at] != UInt8(ascii: "\"")
                    guard depth == 1, at < bytes.count else { break }
                    // Long enough for an id with every character escaped.
                    let quoted = UnsafeRawBufferPointer(rebasing: bytes[start...at].prefix(256))
                    lastString = try? JSONNode.root(of: quoted).string
                    if key == "id" { id = lastString.flatMap { MessageID($0) } }
                default: break
                }
                at += 1
            }
            return id
        }
    }
}

/// One thing that a client can ask for: its fields and its JSON form.
protocol ClientOperation: TextFrame, Sendable {
    /// The values of `op` that it reads.
    static var ops: [String] { get }
    var frame: ClientFrame { get }
    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError)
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
