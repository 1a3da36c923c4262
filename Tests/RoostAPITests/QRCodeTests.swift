import Testing

@testable import RoostAPI
@testable import RoostServerTesting

@Suite(.timeLimit(.minutes(5))) struct QRCodeTests {
    /// The code of `https://chat.example/#お茶`. The library's TypeScript edition gives the same.
    private static let picture = """
        11111110011001110100101111111
        10000010100010110010101000001
        10111010010111110001101011101
        10111010111110110101101011101
        10111010101011011101001011101
        10000010010101010000001000001
        11111110101010101010101111111
        00000000101000000011100000000
        01011110110011111010011011010
        11100100000000001010100100110
        11001011011110000101111000100
        10011000011000101110000111001
        10010111001010001010111001010
        11011000111011001110001010111
        10000010000011110101111101001
        00101100110110111111110011111
        10110110010000001100111101001
        10101001100101001011101111100
        11101110010101110000100001101
        11111000110010000010111100100
        11111010010101011100111111100
        00000000101110010010100011100
        11111110011011010111101010100
        10000010111001101101100011011
        10111010100101101111111110011
        10111010101111101000000100110
        10111010010000101000110110011
        10000010110110110000101010101
        11111110011110001000000110000
        """

    private func encode(_ text: String, at connection: TestConnection, token: String?) async throws -> TestResponse {
        try await connection.call("POST", "/api/qr-code", token: token, body: "{\"text\":\"\(text)\"}")
    }

    private func rows(_ response: TestResponse) -> [String] { response.object["rows"] as? [String] ?? [] }

    @Test func aSignedInUserGetsTheModulesOfAText() async throws {
        try await TestServer.run { server in
            let ada = try await server.user("ada")
            let connection = try await server.connect()
            let response = try await encode("https://chat.example/#お茶", at: connection, token: ada.token)
            #expect(rows(response).joined(separator: "\n") == Self.picture, "\(response.text)")
            let anonymous = try await encode("hello", at: connection, token: nil)
            #expect(anonymous.status == 401)
        }
    }

    @Test func theLimitCountsBytes() async throws {
        try await TestServer.run { server in
            let ada = try await server.user("ada")
            let connection = try await server.connect()
            let longest = String(repeating: "ü", count: 256)
            let refused = try await encode(longest + "a", at: connection, token: ada.token)
            #expect(refused.status == 400 && refused.code == "invalid_field")
            #expect(refused.text.contains("at most 512 bytes"))
            let accepted = try await encode(longest, at: connection, token: ada.token)
            #expect(rows(accepted).count == 89, "\(accepted.text)")
        }
    }

    @Test func aBodyWithoutATextIsRefused() async throws {
        try await TestServer.run { server in
            let ada = try await server.user("ada")
            let connection = try await server.connect()
            for body in ["{}", #"{"text":7}"#, "hello"] {
                let response = try await connection.call("POST", "/api/qr-code", token: ada.token, body: body)
                #expect(response.status == 400, "\(body): \(response.text)")
            }
        }
    }

    @Test func aZeroByteDoesNotEndTheText() throws {
        let whole = try #require(QRCode("a\u{0}b"))
        let beginning = try #require(QRCode("a"))
        #expect(whole.rows != beginning.rows)
    }

    /// The largest code holds 2,331 bytes, and the library's buffer has 3,918.
    @Test(arguments: [2_332, 5_000]) func aTextThatFitsNoCodeHasNone(length: Int) {
        let size = QRCode(String(repeating: "a", count: length))?.rows.count
        #expect(size == nil)
    }
}
