import Testing

@testable import RoostAPI

@Suite struct UsernameSignTests {
    @Test(arguments: [
        ("ジョン・スミス", "ジョン スミス"), ("ﾒｱﾘｰ･ｽﾐｽ", "メアリー スミス"), ("买买提·艾力", "买买提 艾力"),
        ("علی\u{200c}رضا", "علیرضا"), ("ශ්\u{200d}රී", "ශ්රී"), ("র\u{200d}্যাব", "র্যাব"), ("བསྟན་འཛིན", "བསྟན འཛིན"),
        ("MARCEL·LA", "marcel.la"), ("O’Neill", "o'neill"), ("צ׳רלי", "צ'רלי"), ("רמב״ם", "רמב\"ם"),
        ("בן־דוד", "בן-דוד"), ("ג׳ורג׳", "ג'ורג'"), ("J・K・ローリング", "j k ローリング"), ("約翰‧史密斯", "約翰 史密斯"),
        ("ཚེ་རིང་", "ཚེ རིང"), ("Ka‘iulani", "ka'iulani"),
    ])
    func aNameWithItsSignsIsTheOneWithTheirStandIns(_ name: String, _ plain: String) {
        #expect(UsernameRules.fold(name) == plain)
        #expect(UsernameRules.fold(plain) == plain)
        #expect(UsernameRules.fold(UsernameRules.shown(name)) == plain)
    }

    @Test(arguments: [
        "・ジョン", "ジョン・", "ジョン・・スミス", "علی’", "a·b", "ali\u{200c}ce", "\u{200c}علی",
        "علی\u{200c}\u{200c}رضا", "ジョ\u{200d}ン", "a\u{200d}\u{94d}", "o׳neill", "a־b",
    ])
    func aSignElsewhereIsRefused(_ name: String) {
        #expect(UsernameRules.fold(name) == nil)
    }
}
