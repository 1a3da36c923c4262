import NIOCore
import RoostModel

/// Values with numbers that are easy to find.
enum Samples {
    static let user = UserID(UUID128(high: 0x1111_1111_1111_5111, low: 0x9111_1111_1111_1111))
    static let other = UserID(UUID128(high: 0x2222_2222_2222_5222, low: 0x9222_2222_2222_2222))
    static let conversation = ConversationID(UUID128(high: 0x3333_3333_3333_4333, low: 0x9333_3333_3333_3333))
    static let messageID = MessageID(UUID128(high: 0x4444_4444_4444_7444, low: 0x9444_4444_4444_4444))
    static let device = DeviceID(validated: "phone")
    static let session = SessionID(0x5e55_1055_5e55_1055)
    static let stamp: Int64 = 1_700_000_000_123_456
    static let content = ByteBuffer(string: "\"hi\"")

    static let message = Message(
        id: messageID, conversation: conversation, seq: 7, sender: user, originDevice: device, type: "text",
        content: content, sentAt: stamp)
}
