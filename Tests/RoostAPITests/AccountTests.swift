import RoostModel
import Testing

@testable import RoostAPI

@Suite struct UsernameRulesTests {
    @Test func namesThatAreTheSameFoldToTheSame() {
        let pairs = [
            ("Alice", "aLICE"), ("Straße", "STRASSE"), ("A\u{30a}ngström", "ångstro\u{308}m"), ("ﬁsch", "FISCH"),
            ("ＢＯＢ", "bob"), ("ΣΊΣΥΦΟΣ", "σίσυφος"), ("Ⅷ", "viii"),
        ]
        for (a, b) in pairs {
            #expect(UsernameRules.fold(a) != nil)
            #expect(UsernameRules.fold(a) == UsernameRules.fold(b), "\(a) and \(b)")
            #expect(UsernameRules.userID(of: a) == UsernameRules.userID(of: b))
        }
        #expect(UsernameRules.fold("alice") != UsernameRules.fold("alicé"))
        #expect(UsernameRules.fold("ı") != UsernameRules.fold("i"))
        // A second dot on an i is not seen.
        #expect(UsernameRules.fold("İbrahim") == "ibrahim" && UsernameRules.fold("i\u{307}brahim") == "ibrahim")
    }

    /// Most names take a short cut: it must lead to the same.
    @Test func plainNamesAreMappedAsAllOthers() {
        for byte in UInt8(0x21)...0x7e where byte != UInt8(ascii: ":") {
            let character = String(UnicodeScalar(byte))
            let plain = UsernameRules.fold(character + "x")
            // A full-width letter is mapped to the plain one, on the long way.
            #expect(plain != nil && plain == UsernameRules.fold(character + "\u{ff58}"), "\(character)")
        }
    }

    @Test(arguments: [
        "alice", "O'Neill", "a.b-c_d@e", "Anna Lena", "алиса", "Ἀριστοτέλης", "山田taro", "カタカナー", "김철수", "שלום",
        "דן כהן",
        "علي2", "क्षितिज", "ぎんが", "ไทย", "Nguyễn", "Հայկ", "日々",
    ])
    func namesOfTheWorld(_ name: String) {
        #expect(UsernameRules.fold(name) != nil)
    }

    /// What looks like a name that somebody has, as far as one script's letters and what can't be seen go.
    @Test(arguments: [
        "alice\u{fe0f}", "al\u{34f}ice", "\u{3164}", "ali\u{200d}ce", "alice\u{e0061}", "\u{115f}a", "ali\u{ad}ce",
        "\u{430}lice", "\u{3bf}mega", "\u{13aa}lice", "бob", "abc\u{661}", "a\u{966}", "danדן",
        "a\u{301}\u{301}", "a  b", "a\u{3000} b", "1שלום", "שלום.", "علي2٢", "👍", "a\u{378}", "a\u{e000}",
        String(repeating: "\u{10330}", count: 65), String(repeating: "क्षि", count: 40),
        String(repeating: "\u{fdfa}", count: 9), "alice\u{302a}", "alice\u{3099}", "\u{301}alice", "a \u{301}b",
        "c0e1f62d392b53039083a1abd633fe58",
    ])
    func namesThatPassForOthers(_ name: String) {
        #expect(UsernameRules.fold(name) == nil)
    }

    @Test func foldingTwiceChangesNothing() {
        let folded = ["Straße", "ﬁ", "Ǆ", "ŉ", "İ", "a b", "日本語", "👩‍👩‍👧"].compactMap { UsernameRules.fold($0) }
        #expect(folded.contains("strasse"))
        for name in folded { #expect(UsernameRules.fold(name) == name) }
    }

    @Test(arguments: [
        "", " ", " alice", "alice ", "a\u{0}b", "a\nb", "a\u{200b}b", "a\u{202e}b", "\u{feff}x",
        "183851d1-5e40-56cd-99d1-e435bd09f7bc", "183851D1-5E40-56CD-99D1-E435BD09F7BC",
        String(repeating: "a", count: 65), String(repeating: "a", count: 5_000),
    ])
    func namesThatMayNotBe(_ name: String) {
        #expect(UsernameRules.fold(name) == nil)
    }

    @Test func theLongestNameMayBe() {
        #expect(UsernameRules.fold(String(repeating: "ä", count: 64)) != nil)
    }
}

@Suite struct DisplayNameTests {
    private static let family = "\u{1f468}\u{200d}\u{1f469}\u{200d}\u{1f467}"
    private static let longest = String(repeating: "\u{1f600}", count: 256)

    @Test(arguments: [
        "Ours \u{2764}\u{fe0f}", family, longest, "می\u{200c}خواهم", "עברית", "x y", String(repeating: "a", count: 256),
    ])
    func mayBe(_ name: String) { #expect(DisplayName.isAllowed(name)) }

    @Test(arguments: [
        "", " ", "a\nb", "a\u{2028}b", "a\u{2029}b", "a\u{202e}b", "a\u{2066}b", "a\u{9b}b", "a\u{ffff}",
        "\u{200d}", "\u{3164}", "\u{a0}", "\u{fe0f}",
        String(repeating: "a", count: 257), longest + "a", String(repeating: family, count: 60),
    ])
    func mayNotBe(_ name: String) { #expect(!DisplayName.isAllowed(name)) }
}

@Suite struct PasswordTests {
    @Test func theTextOfAHashReadsBack() throws {
        let hash = try PasswordHash.make(password: "päss", logN: 4, salt: Array(0..<16))
        #expect(hash.description.hasPrefix("scrypt$4$8$1$AAECAwQFBgcICQoLDA0ODw==$"))
        #expect(PasswordHash(hash.description) == hash)
        #expect(try hash.matches("päss"))
        #expect(try hash.matches("pa\u{308}ss"), "written with another keyboard")
        #expect(try !hash.matches("pass"))
        #expect(try !hash.matches(""))
    }

    @Test func aHashOfAPasswordThatWasNotNormalisedMatches() throws {
        let hash = try #require(
            PasswordHash("scrypt$4$8$1$AAECAwQFBgcICQoLDA0ODw==$Gigd5dPdaHSn6rDPSdfSWAXRpBx6UNeJGEifBxSy11U="))
        #expect(try hash.matches("pa\u{308}ss"))
        #expect(try !hash.matches("pa\u{301}ss"))
    }

    /// The second vector of RFC 7914, section 12, cut to our 32 bytes.
    @Test func scryptIsScrypt() throws {
        let hash = PasswordHash(
            logN: 10, r: 8, p: 16, salt: Array("NaCl".utf8),
            hash: [
                0xfd, 0xba, 0xbe, 0x1c, 0x9d, 0x34, 0x72, 0x00, 0x78, 0x56, 0xe7, 0x19, 0x0d, 0x01, 0xe9, 0xfe, 0x7c,
                0x6a, 0xd7, 0xcb, 0xc8, 0x23, 0x78, 0x30, 0xe7, 0x73, 0x76, 0x63, 0x4b, 0x37, 0x31, 0x62,
            ])
        #expect(try hash.matches("password"))
    }

    @Test(arguments: [
        "", "x", "scrypt$4$8$1$AAAA", "bcrypt$4$8$1$AAAA$AAAA", "scrypt$40$8$1$AAAA$AAAA",
        "scrypt$14$8$1$AAAA$AAAA", "scrypt$14$8$1$$", "scrypt$-1$8$1$AAAA$AAAA",
    ])
    func otherTextsAreNoHashes(_ text: String) {
        #expect(PasswordHash(text) == nil)
    }

    @Test func everyHashHasItsOwnSalt() async throws {
        let hasher = PasswordHasher(logN: 4, threads: 1, maxQueued: 4)
        let (a, b) = (try await hasher.hash("x", for: .account(nil)), try await hasher.hash("x", for: .account(nil)))
        #expect(a != b)
        #expect(try await hasher.verify("x", against: a, for: .account(nil)))
        #expect(try await !hasher.verify("y", against: a, for: .account(nil)))
        #expect(try await !hasher.verify("x", against: nil, for: .account(nil)))
        #expect(try await !hasher.verify("x", against: "damaged", for: .account(nil)))
        await hasher.stop()
    }

    @Test func aFullQueueRefuses() async throws {
        let hasher = PasswordHasher(logN: 4, threads: 1, maxQueued: 0)
        await #expect(throws: PasswordHasher.busy) { try await hasher.hash("x", for: .account(nil)) }
        await hasher.stop()
    }

    @Test func comparingLooksAtEveryByte() {
        #expect(ConstantTime.equal([1, 2, 3], [1, 2, 3]))
        #expect(!ConstantTime.equal([1, 2, 3], [1, 2, 4]))
        #expect(!ConstantTime.equal([1, 2, 3], [0, 2, 3]))
        #expect(!ConstantTime.equal([1, 2, 3], [1, 2]))
        #expect(ConstantTime.equal([UInt8](), []))
    }
}
