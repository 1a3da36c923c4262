/// Decodes HTML's character references, such as `&amp;` and `&#8217;`. It knows the named references that UTF-8 pages
/// still use, and leaves the others unchanged.
enum HTMLEntities {
    /// The named references for visible characters. Each word is a name followed by the character that it stands for.
    private static let visible: String = """
        quot" amp& apos' lt< gt> excl! num# dollar$ percnt% lpar( rpar) ast* plus+ comma, period. sol/ colon: semi;
        equals= quest? commat@ lbrack[ rbrack] lsqb[ rsqb] lowbar_ vert| iexcl¡ cent¢ pound£ curren¤ yen¥ brvbar¦
        sect§ uml¨ copy© ordfª laquo« not¬ reg® macr¯ deg° plusmn± sup2² sup3³ acute´ microµ para¶ middot· cedil¸
        sup1¹ ordmº raquo» frac14¼ frac12½ frac34¾ iquest¿ AgraveÀ AacuteÁ AcircÂ AtildeÃ AumlÄ AringÅ AEligÆ
        CcedilÇ EgraveÈ EacuteÉ EcircÊ EumlË IgraveÌ IacuteÍ IcircÎ IumlÏ ETHÐ NtildeÑ OgraveÒ OacuteÓ OcircÔ
        OtildeÕ OumlÖ times× OslashØ UgraveÙ UacuteÚ UcircÛ UumlÜ YacuteÝ THORNÞ szligß agraveà aacuteá acircâ
        atildeã aumlä aringå aeligæ ccedilç egraveè eacuteé ecircê eumlë igraveì iacuteí icircî iumlï ethð ntildeñ
        ograveò oacuteó ocircô otildeõ oumlö divide÷ oslashø ugraveù uacuteú ucircû uumlü yacuteý thornþ yumlÿ
        AlphaΑ BetaΒ GammaΓ DeltaΔ EpsilonΕ ZetaΖ EtaΗ ThetaΘ IotaΙ KappaΚ LambdaΛ MuΜ NuΝ XiΞ OmicronΟ PiΠ RhoΡ
        SigmaΣ TauΤ UpsilonΥ PhiΦ ChiΧ PsiΨ OmegaΩ alphaα betaβ gammaγ deltaδ epsilonε zetaζ etaη thetaθ iotaι
        kappaκ lambdaλ muμ nuν xiξ omicronο piπ rhoρ sigmafς sigmaσ tauτ upsilonυ phiφ chiχ psiψ omegaω OEligŒ
        oeligœ ScaronŠ scaronš ZcaronŽ zcaronž CcaronČ ccaronč YumlŸ ndash– mdash— lsquo‘ rsquo’ sbquo‚ ldquo“
        rdquo” bdquo„ dagger† Dagger‡ bull• hellip… permil‰ prime′ Prime″ lsaquo‹ rsaquo› euro€ trade™ larr← uarr↑
        rarr→ darr↓ harr↔ minus− infin∞ asymp≈ ne≠ le≤ ge≥ hearts♥ starf★ star☆ check✓
        """
    private static let invisible: [String: Unicode.Scalar] = [
        "nbsp": "\u{a0}", "shy": "\u{ad}", "ensp": " ", "emsp": " ", "thinsp": " ", "NewLine": " ", "Tab": " ",
        "zwnj": "\u{200c}", "zwj": "\u{200d}", "lrm": "\u{200e}", "rlm": "\u{200f}",
    ]
    private static let named: [String: Unicode.Scalar] = visible.split(whereSeparator: \.isWhitespace)
        .reduce(into: invisible) { $0[String($1.dropLast())] = $1.unicodeScalars.last }
    /// The characters for the numeric references 128 to 159, which browsers read as Windows-1252. A space stands for a
    /// number that has no character.
    private static let windows: [Unicode.Scalar] = Array("€ ‚ƒ„…†‡ˆ‰Š‹Œ Ž  ‘’“”•–—˜™š›œ žŸ".unicodeScalars)
    private static let maxName: Int = 10

    /// Returns the text with its character references decoded, or nil if the bytes are not valid UTF-8.
    static func decode(_ bytes: ArraySlice<UInt8>) -> String? {
        var decoded: [UInt8] = []
        var rest = bytes
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "&"), let end = rest.prefix(maxName + 1).firstIndex(of: UInt8(ascii: ";")),
                let scalar = character(named: String(decoding: rest[..<end], as: UTF8.self))
            {
                decoded += scalar.utf8
                rest = rest[(end + 1)...]
            } else {
                decoded.append(byte)
            }
        }
        return String(validating: decoded, as: UTF8.self)
    }

    private static func character(named name: String) -> Unicode.Scalar? {
        guard name.hasPrefix("#") else { return named[name] }
        let isHex = name.hasPrefix("#x") || name.hasPrefix("#X")
        guard let number = UInt32(name.dropFirst(isHex ? 2 : 1), radix: isHex ? 16 : 10) else { return nil }
        return (128..<160).contains(number) ? windows[Int(number) - 128] : Unicode.Scalar(number) ?? " "
    }
}
