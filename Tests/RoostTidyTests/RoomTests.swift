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
        let outside = try files(outside: folder, naming: pattern, among: SourceTree.sources)
        #expect(outside.count <= 8, "\(outside)")
    }

    @Test(arguments: [
        (
            "Threads",
            #"Thread(Reply|Summary|Mark|Follow|Keeper|Filter|Store|sFeature|s?Read|[A-Z]\w*(Read|Line|Lines|Format|Command))"#
                + #"|ReplyRows|[sk]\??\.threads?\b|[ ,]\.threads\b|"threads?"|thread_(unread|replies|follows)"#
        ),
        ("Polls", #"\bPoll(s|Change|sFeature|Line|Lines|Format)?\b|VotesRead|TABLE votes|\.polls?\b|UserVotes"#),
        ("Previews", #"LinkPreview|WebLink|Previews?(Feature|Config|Routes|Line)|\.previews\b|details\??\.preview\b"#),
        (
            "VoiceCalls",
            #"[Vv]oiceCall|voice_calls|Call(Summary|News|Lines|Message\w*|StateFrame|SignalFrame)|ClientCall|[Ss]witchboard"#
                + #"|details\??\.call\b|features\.calls\b"#
        ),
    ])
    func messageExtensionIsNamedInFewOtherFilesOfTheServer(_ folder: String, _ pattern: String) throws {
        let others: Set = ["RoostClient", "RoostCLI", "RoostImport", "RoostSimulation", "RoostLab"]
        let outside = try files(
            outside: folder, naming: pattern, among: SourceTree.sources.filter { !others.contains($0.module) })
        #expect(outside.count <= 10, "\(outside)")
    }

    private func files(outside folder: String, naming pattern: String, among files: [SourceFile]) throws -> [String] {
        // Swift's own regular expressions take ten times as long.
        let name = try NSRegularExpression(pattern: pattern)
        #expect(files.contains { $0.path.contains("/\(folder)/") })
        return try files.map(\.path).filter { path in
            let text = try SourceTree.text(path)
            return !path.contains("/\(folder)/")
                && name.firstMatch(in: text, range: NSRange(location: 0, length: text.utf16.count)) != nil
        }
    }
}
