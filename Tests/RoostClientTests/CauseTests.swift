import RoostModel
import Testing

@testable import RoostClient

@Suite(.timeLimit(.minutes(5))) struct CauseTests {
    @Test(arguments: [
        ("localhost:8001", "must begin with http://"), ("127.0.0.1:8001", "must begin with http://"),
        ("ftp://localhost", "must begin with http://"), ("http://localhost:port", "check its host, port and path"),
    ])
    func anUnusableURLIsQuotedWithItsFault(url: String, advice: String) throws {
        let error = try #require(throws: RoostError.self) { try RoostClient(servers: [url]) }
        #expect(error.code == .invalidField)
        #expect(error.detail.contains(url) && error.detail.contains(advice))
    }

    @Test(arguments: ["secret\n", "secret\r\n", "sec\nret", "secret\0"])
    func aTokenWithAControlCharacterIsRefusedBeforeAnyRequest(token: String) async throws {
        let client = try RoostClient(servers: ["http://127.0.0.1:1"])
        let error = await #expect(throws: RoostError.self) { try await client.devices(token: token) }
        await client.shutdown()
        #expect(error?.code == .unauthorized)
        #expect(error?.detail == "the token contains a line break or another control character: remove it")
    }

    @Test func aSessionWithSuchATokenEndsWithTheCause() async throws {
        let client = try RoostClient(servers: ["http://127.0.0.1:1"])
        let token = AccessToken(token: "secret\n", userID: UserID(.zero), expiresIn: 60)
        var options = SessionOptions()
        options.hasJournal = true
        let device = DeviceID(validated: "phone")
        let session = await client.connect(.token(token), device: device, start: .now, options: options)
        let error = await #expect(throws: RoostError.self) { while try await session.nextBatch() != nil {} }
        await session.close()
        await client.shutdown()
        #expect(error?.code == .unauthorized)
        #expect(error?.detail.contains("line break") == true)
    }
}
