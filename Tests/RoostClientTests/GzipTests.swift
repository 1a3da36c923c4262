import Foundation
import NIOCore
import Testing

@testable import RoostClient

@Suite struct GzipTests {
    @Test func aResponseIsUnpackedOnlyIfItIsWholeAndFits() throws {
        let packed = try #require(Data(base64Encoded: "H4sIAAAAAAACA0tMHAUjDQAAEUGSBfQBAAA="))
        #expect(try ByteBuffer(bytes: packed).gunzipped(maxBytes: 500) == Array(repeating: 97, count: 500))
        #expect(throws: RoostError.self) { try ByteBuffer(bytes: packed).gunzipped(maxBytes: 499) }
        for length in 0..<packed.count {
            #expect(throws: RoostError.self) { try ByteBuffer(bytes: packed.prefix(length)).gunzipped(maxBytes: 500) }
        }
    }
}
