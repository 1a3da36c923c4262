import NIOCore
import RoostAPI
import Testing

@Suite struct OneTimeCodeTests {
    /// The secret and the code are from RFC 6238, appendix B.
    private let secret = ByteBuffer(string: "12345678901234567890")

    @Test(arguments: ["081804", "081 804\n", "٠٨١٨٠٤", "０８１８０４"])
    func aCodeCountsOneStepEitherWay(typed: String) {
        let steps = (Int64(-2)...2).map {
            OneTimeCode(typed).step(with: secret, at: (1_111_111_109 + 30 * $0) * 1_000_000)
        }
        #expect(steps == [nil, 37_037_036, 37_037_036, 37_037_036, nil])
    }

    @Test func namesStayTextInTheURI() {
        #expect(
            OneTimeCode.uri(of: secret, issuer: "A&B:", username: "я")
                == "otpauth://totp/A%26B%20:%D1%8F?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ&issuer=A%26B%20")
    }
}
