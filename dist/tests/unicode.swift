// Prints what Foundation answers to the calls that Roost makes for usernames, passwords, search, URLs and dates.
import Foundation

let scripts = "Latin Greek Cyrillic Han Hiragana Katakana Bopomofo Hangul Common Inherited".split(separator: " ")
let directions = "L R AL AN EN ES CS ET ON BN NSM WS".split(separator: " ")
let properties =
    ["L", "M", "Mn", "Mc", "Nd", "Default_Ignorable_Code_Point"] + scripts.flatMap { ["sc=\($0)", "scx=\($0)"] }
    + directions.map { "bc=\($0)" }
let scalars = (0x20...0x10_ffff).compactMap { Unicode.Scalar($0 as UInt32) }.filter {
    ![.unassigned, .privateUse].contains($0.properties.generalCategory)
}

let all = String(String.UnicodeScalarView(scalars))
for property in properties {
    let pattern = try NSRegularExpression(pattern: "\\p{\(property)}+")
    print(property, pattern.matches(in: all, range: NSRange(location: 0, length: all.utf16.count)).map(\.range))
}
for text in scalars.map({ "a\($0)" }) {
    print(
        text.precomposedStringWithCompatibilityMapping, text.precomposedStringWithCanonicalMapping,
        text.decomposedStringWithCanonicalMapping, text.folding(options: .caseInsensitive, locale: nil),
        text.folding(options: [.caseInsensitive, .diacriticInsensitive, .widthInsensitive], locale: nil),
        URL(string: "https://\(text).example/\(text)")?.absoluteString ?? "-")
}
for date in stride(from: 0.0, to: 4e9, by: 1e7).map(Date.init(timeIntervalSince1970:)) {
    print(date, date.formatted(.iso8601), String(format: "%.2f", date.timeIntervalSince1970))
}
do { _ = try Data(contentsOf: URL(filePath: "/no/such/file")) } catch { print(error.localizedDescription) }
for zone in ["Europe/Berlin", "Asia/Kolkata", "America/Sao_Paulo"] {
    print(TimeZone(identifier: zone)?.secondsFromGMT(for: Date(timeIntervalSince1970: 1.75e9)) ?? -1)
}
