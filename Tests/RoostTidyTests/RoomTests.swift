import Foundation
import Testing

/// A feature lives in the folders of its name. Few other files know that it exists.
@Suite struct RoomTests {
    @Test(arguments: [
        ("Push", #"Push|\bpush(es|ed)?\b|\bpush[A-Z]|VAPID"#),
        ("Webhooks", #"[Ww]ebhook|Hook|\bhooks?\b|Feed|\bfeeds\b(?! events)|[Bb]efore_?[Ss]end"#),
        (
            "Files",
            #"File(ID|Record|Command|Store|Host|Use|Table|Keeper|Duty|Archive|s?Read|sFeature|sConfig)|\.files\b(?!\()|\bS3"#
        ),
    ])
    func featureIsNamedInFewOtherFiles(_ folder: String, _ pattern: String) throws {
        // Swift's own regular expressions take ten times as long.
        let name = try NSRegularExpression(pattern: pattern)
        let outside = try SourceTree.sources.map(\.path).filter { path in
            let text = try SourceTree.text(path)
            return !path.contains("/\(folder)/")
                && name.firstMatch(in: text, range: NSRange(location: 0, length: text.utf16.count)) != nil
        }
        #expect(SourceTree.sources.contains { $0.path.contains("/\(folder)/") })
        #expect(outside.count <= 8, "\(outside)")
    }
}
