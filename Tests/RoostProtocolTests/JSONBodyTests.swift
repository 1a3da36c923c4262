import NIOCore
import RoostProtocol
import Testing

@Suite struct JSONBodyTests {
    @Test(
        arguments: [
            (#"{}"#, nil), (#" {"a":1,"b":{"a":2,"a":3},"c":[{"a":1}]} "#, nil), (#"{"a":1,"b":2,"a":3}"#, "a"),
            (#"{"a":1,"\u0061":3}"#, "a"), (#"{"b":1,"a":1,"a":2,"b":2}"#, "a"), (#"{"":1,"":2}"#, ""),
            (#"{"A":1,"a":2}"#, nil),
        ] as [(String, String?)])
    func duplicatesAreNamed(_ text: String, _ name: String?) throws {
        #expect(try JSONBody(ByteBuffer(string: text)).duplicate == name)
    }

    @Test(arguments: ["", " ", "[]", "7", "{", #"{"a"}"#, #"{"a":1,}"#, #"{"a":1}{"#, #"{"a":"\ud800"}"#, "nul"])
    func whatIsNoObjectIsRefused(_ text: String) {
        #expect(throws: FrameError.self) { try JSONBody(ByteBuffer(string: text)).duplicate }
    }

    @Test func bytesThatAreNotUTF8AreRefused() {
        #expect(throws: FrameError.self) { try JSONBody(ByteBuffer(bytes: [0x7b, 0xff, 0x7d])).duplicate }
    }
}
