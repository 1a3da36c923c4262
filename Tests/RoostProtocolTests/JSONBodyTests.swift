import NIOCore
import RoostProtocol
import Testing

@testable import RoostSamples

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

    @Test func aFieldOfAnotherTypeReadsAsNil() throws {
        let body = try JSONBody(ByteBuffer(string: #"{"a":"x","b":null}"#))
        #expect(body["a"] as String? == "x" && body["a"] as Bool? == nil && body["b"] as String? == nil)
        #expect(body.has("b") && !body.has("c"))
    }

    @Test(
        arguments: [
            (#"{"a":[{"b":1},{"b":2}]}"#, nil), (#"{"a":[{"b":1,"b":2}]}"#, #"duplicate key "b""#),
            ("[1e999]", "the number is too large"),
            (String(repeating: "[", count: 18) + String(repeating: "]", count: 18), "nested too deeply"),
        ] as [(String, String?)])
    func whatParsersReadDifferentlyIsAmbiguous(_ text: String, _ reason: String?) {
        let found = Array(text.utf8).withUnsafeBytes { bytes -> String? in
            do throws(JSONError) { _ = try JSONNode.unambiguousRoot(of: bytes) } catch { return error.reason }
            return nil
        }
        #expect(found == reason)
    }

    @Test func bytesThatAreNotUTF8AreRefused() {
        #expect(throws: FrameError.self) { try JSONBody(ByteBuffer(bytes: [0x7b, 0xff, 0x7d])).duplicate }
    }
}
